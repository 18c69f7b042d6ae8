package io.zab.recipes.sim;

import io.zab.MountHost;
import io.zab.Snapshot;
import io.zab.Timeouts;
import io.zab.Transaction;
import io.zab.Zxid;
import io.zab.concurrent.StageExecutor;
import io.zab.protocol.Outcome;
import io.zab.recipes.internal.DispatchingStages;
import io.zab.recipes.internal.format.command.Threats;
import io.zab.recipes.internal.node.RecipeNode;
import io.zab.recipes.internal.node.gateway.Gateway;
import io.zab.recipes.internal.process.RecipeHost;
import io.zab.runtime.admission.ApplyCosts;
import io.zab.runtime.admission.DelayedProposals;
import io.zab.runtime.admission.Permits;
import io.zab.runtime.request.PendingProposal;
import io.zab.runtime.request.PermitKind;
import io.zab.testkit.internal.sim.ProcessClient;
import io.zab.testkit.internal.sim.ProcessHost;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A server in a {@link LoadRun}. Its apply thread pays for each command and for each byte that a client is sent. */
final class LoadNode implements ProcessClient, RecipeHost {
    static final int REQUESTS_MAX = 8192;

    private static final Timeouts TIMEOUTS = Timeouts.defaults();
    static final long COMMAND_NANOS = 500_000;
    private static final long SENT_BYTE_NANOS = 50 * LoadRun.SCALE;
    private static final int RECIPES_MOUNT = 256;

    // The first bytes of the application's records.
    private static final byte WRITE = -1;
    private static final byte COSTLY_WRITE = -2;

    RecipeNode recipes;
    Gateway gateway;

    /** Whether costly commands cost this node their time. */
    BooleanSupplier slow = () -> true;

    /** How often it has begun to lead. */
    int terms;

    private final LoadRun run;
    private ProcessHost host;
    private Permits permits;
    private DelayedProposals delayed;
    private final Map<PendingProposal<?>, Runnable> unsent = new HashMap<>();
    private Object lastResult;
    private ApplyCosts costs;
    private long polls;
    private long sendingUntil;

    LoadNode(LoadRun run) {
        this.run = run;
    }

    int id() {
        return host.peer().value();
    }

    @Override
    public void start(ProcessHost started) {
        host = started;
        sendingUntil = host.clock();
        permits = new Permits(REQUESTS_MAX, (64 << 20) / LoadRun.SCALE, TIMEOUTS.followerTimeout(), host::clock);
        costs = new ApplyCosts();
        delayed = new DelayedProposals(
                TIMEOUTS.followerTimeout(), 8, permits::isThrottled, () -> true, costs, host::clock, () -> {});
        recipes = new RecipeNode(this);
        Duration lease = TIMEOUTS.followerTimeout().multipliedBy(3);
        recipes.process()
                .start(new Settings(
                        host.peer(),
                        run.random.nextLong(),
                        lease,
                        false,
                        TIMEOUTS,
                        LoadClient.PROPOSE_TIMEOUT,
                        () -> LoadRun.PAYLOAD_BYTES));
        gateway = new Gateway(recipes, () -> "simulated", LoadClient::rightsOf, Integer.MAX_VALUE);
    }

    /** Writes a record that the recipes ignore, like one of the application. Returns false if the node refuses it. */
    boolean tryWrite(int bytes) {
        byte[] record = new byte[bytes];
        Arrays.fill(record, WRITE);
        return tryWrite(record, () -> {});
    }

    /** Like {@link #tryWrite(int)}, for a command that takes this long to apply on every slow node. */
    boolean tryWriteCosting(long applyNanos, Runnable applied) {
        return tryWrite(
                ByteBuffer.allocate(1 + Long.BYTES)
                        .put(COSTLY_WRITE)
                        .putLong(applyNanos)
                        .array(),
                applied);
    }

    private boolean tryWrite(byte[] record, Runnable applied) {
        if (!permits.take(PermitKind.WRITE, record.length)) {
            return false;
        }
        Runnable release = () -> permits.release(1, record.length, 0);
        Runnable succeed = () -> {
            release.run();
            applied.run();
        };
        submit(record, MountHost.Lane.DEFAULT, 60 * LoadRun.SECOND, succeed, _ -> release.run());
        return true;
    }

    private static int mountOf(byte[] record) {
        return record.length == 0 || record[0] == WRITE || record[0] == COSTLY_WRITE ? 0 : RECIPES_MOUNT;
    }

    /** Passes a proposal to the peer, at once or when the node no longer delays it. */
    private void submit(
            byte[] record, MountHost.Lane lane, long waitNanos, Runnable applied, Consumer<Outcome> failed) {
        PendingProposal<?> proposal = PendingProposal.own(record, NEVER, 0);
        proposal.useLane(lane);
        proposal.target(mountOf(record), 0);
        Runnable decide = () -> {
            proposal.decide(null);
            if (!delayed.isEmpty()) {
                host.after(0, () -> delayed.release(next -> unsent.remove(next).run()));
            }
        };
        Runnable send = () -> host.propose(
                record,
                waitNanos,
                () -> {
                    decide.run();
                    applied.run();
                },
                outcome -> {
                    decide.run();
                    failed.accept(outcome);
                });
        if (delayed.admit(proposal)) {
            send.run();
        } else {
            unsent.put(proposal, send);
        }
    }

    void onSent(long bytes) {
        host.occupyApplyThread(bytes * SENT_BYTE_NANOS);
        sendingUntil = nanoTime() + bytes * SENT_BYTE_NANOS;
    }

    @Override
    public byte[] apply(Transaction transaction) {
        ByteBuffer payload = transaction.payload();
        byte[] record = new byte[payload.remaining() - Long.BYTES];
        payload.get(payload.position() + Long.BYTES, record);
        boolean costly = record.length > 0 && record[0] == COSTLY_WRITE && slow.getAsBoolean();
        long nanos = costly ? ByteBuffer.wrap(record).getLong(1) : COMMAND_NANOS;
        host.occupyApplyThread(nanos);
        costs.onApplied(mountOf(record), nanos);
        lastResult = mountOf(record) == 0 ? null : recipes.apply(record, transaction);
        return new byte[0];
    }

    @Override
    public Snapshot snapshot() {
        return recipes.snapshot();
    }

    @Override
    public void restore(DataInputStream in) throws IOException {
        recipes.restore(in);
    }

    @Override
    public long digest(Zxid at) {
        return recipes.state().usedBytes();
    }

    @Override
    public boolean threatensLease(int proposer, ByteBuffer request) {
        return Threats.threatens(id(), proposer, request.position(request.position() + Long.BYTES));
    }

    @Override
    public void onLeading(long epoch) {
        terms++;
        post(() -> recipes.onLeading(epoch));
    }

    @Override
    public void onNotLeading() {
        post(recipes::onNotLeading);
    }

    @Override
    public void onFollowerSync(int peer) {
        post(() -> recipes.onFollowerSync(peer));
    }

    @Override
    public void onClosing() {}

    private void post(Runnable event) {
        host.after(0, () -> locked(event));
    }

    private void locked(Runnable action) {
        synchronized (recipes.process()) {
            action.run();
        }
    }

    @Override
    public void propose(byte[] record, MountHost.Lane lane, Duration deadline, Completion completion) {
        submit(
                record,
                lane,
                deadline.toNanos(),
                () -> locked(() -> completion.complete(lastResult, null)),
                outcome -> post(() -> completion.complete(null, SimNode.exception(outcome))));
    }

    @Override
    public void readBarrier(MountHost.Lane lane, Duration deadline, Completion completion) {
        permits.onUrgent();
        host.read(
                deadline.toNanos(),
                () -> locked(() -> completion.complete(new Zxid(recipes.state().zxid()), null)),
                cause -> post(() -> completion.complete(null, SimNode.exception(new Outcome.NotApplied(cause)))));
    }

    @Override
    public long leaseIndex() {
        return host.leaseIndex().value();
    }

    @Override
    public void leaseBarrier(Duration lease, Completion completion) {
        permits.onUrgent();
        host.renew(
                lease.toNanos(),
                _ -> locked(() -> completion.complete(new Zxid(recipes.state().zxid()), null)),
                cause -> post(() -> completion.complete(null, SimNode.exception(new Outcome.NotApplied(cause)))));
    }

    /** An event takes no simulated time, but the code that sends must see how long that has taken. */
    @Override
    public long nanoTime() {
        return sendingUntil - host.clock() > 0 ? sendingUntil : host.clock();
    }

    @Override
    public long wallMillis() {
        return run.wallMillis();
    }

    @Override
    public long heapBytes() {
        return (256 << 20) / LoadRun.SCALE;
    }

    /** The estimate for an unscaled heap. */
    @Override
    public OptionalLong heapCapacity() {
        return OptionalLong.of((162 << 20) / LoadRun.SCALE);
    }

    @Override
    public long usedHeapBytes() {
        return 0;
    }

    @Override
    public Set<Integer> voters() {
        return IntStream.rangeClosed(1, run.nodes().size()).boxed().collect(Collectors.toSet());
    }

    @Override
    public void dispatch(Runnable task) {
        host.after(0, task);
    }

    @Override
    public StageExecutor stageExecutor() {
        return new DispatchingStages(this);
    }

    @Override
    public void wakeUp() {
        pollAfter(0);
    }

    private void pollAfter(long nanos) {
        long poll = ++polls;
        host.after(nanos, () -> {
            long wait = poll == polls ? recipes.process().poll() : 0;
            if (poll == polls) {
                pollAfter(wait);
            }
        });
    }

    @Override
    public boolean isActive() {
        return true;
    }

    @Override
    public boolean isReachable(int peer) {
        return host.hasHeardFrom(peer, TIMEOUTS.followerTimeout().toNanos());
    }
}
