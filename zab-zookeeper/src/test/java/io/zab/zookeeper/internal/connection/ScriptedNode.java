package io.zab.zookeeper.internal.connection;

import io.zab.PeerId;
import io.zab.Transaction;
import io.zab.Zxid;
import io.zab.zookeeper.internal.auth.Credentials;
import io.zab.zookeeper.internal.session.Host;
import io.zab.zookeeper.internal.session.Timing;
import io.zab.zookeeper.internal.state.ZkStateMachine;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** A node whose clock, log and read barriers move only when the test says so. */
final class ScriptedNode implements Host {
    static final int CLIENT_BYTES = 16 << 20;
    static final long TREE_BYTES = 4 << 20;
    static final int SESSIONS = 200;

    private static final long MILLI = TimeUnit.MILLISECONDS.toNanos(1);
    private static final Timing TIMING =
            new Timing(4000 * MILLI, 40_000 * MILLI, 100 * MILLI, 1000 * MILLI, 60_000 * MILLI);

    private record Proposal(byte[] command, boolean isWrite, Consumer<Outcome> done) {}

    final ZkStateMachine machine = new ZkStateMachine();
    final ArrayDeque<Proposal> log = new ArrayDeque<>();
    final Frontend frontend;
    long epoch = 1;
    int activeVersion = 1;
    /** The bytes of writes that the log accepts. */
    long capacity = Long.MAX_VALUE;

    /** The time that passes with each reading of the clock, which makes requests expensive. */
    long nanosPerReading;
    /** Whether the test starts each turn itself. */
    boolean manualTurns;

    private final Random random = new Random(1);
    final ArrayDeque<Consumer<Boolean>> barriers = new ArrayDeque<>();
    private final ArrayDeque<Runnable> blocking = new ArrayDeque<>();
    private long now;
    private long counter;
    private int addresses;

    ScriptedNode() {
        this(CLIENT_BYTES);
    }

    ScriptedNode(long clientBytes) {
        this(clientBytes, 0);
    }

    ScriptedNode(long clientBytes, long treeBytesLent) {
        this(clientBytes, treeBytesLent, Credentials.NONE);
    }

    ScriptedNode(long clientBytes, long treeBytesLent, Credentials credentials) {
        frontend = new Frontend(
                this,
                new ServerSettings(
                        1, TIMING, 60, TREE_BYTES, clientBytes, treeBytesLent, SESSIONS, credentials, Set.of()),
                word -> word == 0x72756f6b ? "imok" : null);
        frontend.tick();
    }

    /** Opens a socket from a new address. */
    ScriptedSocket accept() {
        return new ScriptedSocket(this, ++addresses);
    }

    /** Opens a session with a timeout of 10 s. */
    ScriptedSocket connect() {
        ScriptedSocket client = accept().send(ClientFrames.hello(10_000));
        settle();
        client.welcome();
        return client;
    }

    /** Opens a session that has created {@code /a}. */
    ScriptedSocket connectAndCreate() {
        ScriptedSocket client = connect();
        client.call(ClientFrames.create(1, "/a", 0));
        return client;
    }

    void applyNext() {
        Proposal next = log.removeFirst();
        frontend.advance();
        frontend.onApplied(machine.apply(
                ByteBuffer.wrap(next.command()),
                new Transaction(Zxid.of(1, ++counter), PeerId.of(1), Instant.EPOCH, ByteBuffer.wrap(next.command()))));
        if (next.isWrite()) {
            frontend.onCapacity();
        } else {
            next.done().accept(Outcome.APPLIED);
        }
        flush();
    }

    void failNext(Outcome outcome) {
        log.removeFirst().done().accept(outcome);
        flush();
    }

    void applyAll() {
        while (!log.isEmpty()) {
            applyNext();
        }
    }

    void passBarriers() {
        while (!barriers.isEmpty()) {
            barriers.removeFirst().accept(true);
            flush();
        }
    }

    void settle() {
        while (!log.isEmpty() || !barriers.isEmpty()) {
            applyAll();
            passBarriers();
        }
    }

    void flush() {
        while (frontend.flush() && !manualTurns) {
            frontend.resume();
        }
    }

    /** Lets time pass, and runs {@code afterTick} every 100 ms. */
    void elapse(long millis, Runnable afterTick) {
        for (long left = millis; left > 0; left -= 100) {
            now += 100 * MILLI;
            frontend.tick();
            flush();
            afterTick.run();
        }
    }

    void elapse(long millis) {
        elapse(millis, this::settle);
    }

    void finishBlockingWork() {
        blocking.removeFirst().run();
        flush();
    }

    // ---- Host

    @Override
    public <T> boolean tryBlocking(int bytes, Supplier<T> work, Consumer<T> done) {
        return blocking.add(() -> done.accept(work.get()));
    }

    @Override
    public long nanoTime() {
        now += nanosPerReading;
        return now;
    }

    @Override
    public long wallMillis() {
        return now / MILLI;
    }

    @Override
    public byte[] randomBytes(int count) {
        byte[] bytes = new byte[count];
        random.nextBytes(bytes);
        return bytes;
    }

    @Override
    public long epoch() {
        return epoch;
    }

    @Override
    public int activeVersion() {
        return activeVersion;
    }

    @Override
    public boolean isFollowedBy(int peer) {
        return false;
    }

    @Override
    public boolean tryWrite(byte[] command, Consumer<Outcome> failed) {
        long used = capacity == Long.MAX_VALUE
                ? 0
                : log.stream().mapToLong(each -> each.command().length).sum();
        return used + command.length <= capacity && log.add(new Proposal(command, true, failed));
    }

    @Override
    public void control(byte[] command, Consumer<Outcome> done) {
        log.add(new Proposal(command, false, done));
    }

    @Override
    public void readBarrier(long deadlineNanos, Consumer<Boolean> done) {
        barriers.add(done);
    }
}
