package io.zab.zookeeper.sim;

import io.zab.Snapshot;
import io.zab.Transaction;
import io.zab.Zxid;
import io.zab.runtime.compare.StateHash;
import io.zab.testkit.internal.sim.ProcessClient;
import io.zab.testkit.internal.sim.ProcessHost;
import io.zab.zookeeper.internal.connection.Frontend;
import io.zab.zookeeper.internal.connection.ServerSettings;
import io.zab.zookeeper.internal.session.Host;
import io.zab.zookeeper.internal.state.AppliedCommand;
import io.zab.zookeeper.internal.state.State;
import io.zab.zookeeper.internal.state.ZkStateMachine;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** The server of one simulated process. It does for a {@link Frontend} what package {@code runtime} does on a real node. */
final class SimNode implements ProcessClient, Host {
    /** Hashing the snapshot is slow, so only every so many zxids get a full digest. */
    private static final int DIGEST_EVERY = 16;

    private static final long HOP_NANOS = 500_000;

    private final ZkRun run;
    private final ZkStateMachine machine = new ZkStateMachine();
    private final List<Runnable> inbox = new ArrayList<>();
    private ProcessHost host;
    private ServerSettings settings;
    private Frontend frontend;
    private boolean closing;
    private boolean leading;
    private boolean idle;
    private long ticks;

    SimNode(ZkRun run) {
        this.run = run;
    }

    Frontend frontend() {
        return frontend;
    }

    int id() {
        return host.peer().value();
    }

    boolean isOpen() {
        return !host.isDead() && !closing;
    }

    boolean isLeading() {
        return leading && isOpen();
    }

    /** Runs an event on the server's thread, unless the server stops first. */
    void onLoop(long afterNanos, Runnable event) {
        host.after(afterNanos, () -> {
            if (!closing) {
                if (idle) {
                    scheduleTick(false);
                }
                event.run();
                while (frontend.flush()) {
                    frontend.resume();
                }
            }
        });
    }

    /** Passes an event to the server's thread, in order. That thread is sometimes far behind. */
    private void post(Runnable event) {
        inbox.add(event);
        if (inbox.size() == 1) {
            boolean late = run.isFaulty() && run.oneIn(300);
            onLoop(run.random.nextLong(late ? settings.timing().sessionMin() : HOP_NANOS), () -> {
                List<Runnable> batch = List.copyOf(inbox);
                inbox.clear();
                frontend.advance();
                batch.forEach(Runnable::run);
            });
        }
    }

    private void tick() {
        frontend.tick();
        scheduleTick(frontend.isIdle());
    }

    /** Replaces the next tick. */
    private void scheduleTick(boolean whileIdle) {
        idle = whileIdle;
        long number = ++ticks;
        host.after(idle ? settings.timing().idleTick() : settings.timing().tick(), () -> {
            if (number == ticks) {
                onLoop(0, this::tick);
            }
        });
    }

    // ---- State machine

    @Override
    public byte[] apply(Transaction transaction) {
        ByteBuffer payload = transaction.payload().duplicate();
        byte[] record = new byte[payload.remaining() - Long.BYTES];
        payload.get(payload.position() + Long.BYTES, record);
        run.log.onApply(record, transaction);
        AppliedCommand applied = machine.apply(ByteBuffer.wrap(record), transaction);
        post(() -> frontend.onApplied(applied));
        return new byte[0];
    }

    @Override
    public Snapshot snapshot() {
        return machine.state()::writeTo;
    }

    @Override
    public void restore(DataInputStream in) throws IOException {
        if (machine.state().zxid() != 0) {
            run.count(Activity.CATCH_UPS);
        }
        State dropped = machine.dropNodes();
        post(() -> frontend.onRestored(dropped));
        machine.restore(in);
        State restored = machine.state();
        post(() -> frontend.onRestored(restored));
    }

    @Override
    public long digest(Zxid at) {
        return at.counter() % DIGEST_EVERY == 0
                ? hash(machine.state())
                : machine.state().zxid();
    }

    /** The digest that real replicas compare, so a false alarm fails the run. */
    static long hash(State state) {
        try {
            return StateHash.of(state::writeTo, () -> {});
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    // ---- Events of the process

    @Override
    public void start(ProcessHost started) {
        host = started;
        settings = ZkRun.settings(id(), run.timing());
        frontend = new Frontend(this, settings, _ -> null);
        onLoop(settings.timing().tick(), this::tick);
        run.onStart(this);
    }

    @Override
    public void onLeading(long epoch) {
        leading = true;
        run.log.onEpoch(epoch);
        post(() -> frontend.leader().onLeading(epoch));
    }

    @Override
    public void onNotLeading() {
        leading = false;
        post(() -> frontend.leader().onNotLeading());
    }

    @Override
    public void onFollowerSync(int peer) {
        post(() -> frontend.leader().onFollowerSync(peer));
    }

    @Override
    public void onClosing() {
        closing = true;
        frontend.closeAll("the node is closing");
    }

    // ---- Host

    @Override
    public long nanoTime() {
        return host.clock();
    }

    @Override
    public long wallMillis() {
        return run.now() / 1_000_000;
    }

    @Override
    public byte[] randomBytes(int count) {
        byte[] bytes = new byte[count];
        run.random.nextBytes(bytes);
        return bytes;
    }

    @Override
    public long epoch() {
        long epoch = host.readyEpoch();
        run.log.onEpoch(epoch);
        return epoch;
    }

    @Override
    public int activeVersion() {
        return run.log.activeVersion;
    }

    @Override
    public void requestVersion() {
        run.log.activeVersion = State.VERSION;
    }

    @Override
    public boolean isFollowedBy(int peer) {
        return leading && host.hasHeardFrom(peer, settings.timing().followerTimeout());
    }

    @Override
    public boolean tryWrite(byte[] command, Consumer<Outcome> failed) {
        if (run.oneIn(30)) {
            return false;
        }
        host.propose(command, Long.MAX_VALUE, () -> {}, _ -> post(() -> failed.accept(Outcome.UNKNOWN)));
        return true;
    }

    @Override
    public void control(byte[] command, Consumer<Outcome> done) {
        host.propose(
                command,
                Long.MAX_VALUE,
                () -> post(() -> done.accept(Outcome.APPLIED)),
                _ -> post(() -> done.accept(Outcome.UNKNOWN)));
    }

    @Override
    public void readBarrier(long deadlineNanos, Consumer<Boolean> done) {
        host.read(deadlineNanos, () -> post(() -> done.accept(true)), _ -> post(() -> done.accept(false)));
    }
}
