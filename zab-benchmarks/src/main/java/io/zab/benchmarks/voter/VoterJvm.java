package io.zab.benchmarks.voter;

import com.google.gson.Gson;
import io.zab.benchmarks.load.PacedWrites;
import io.zab.benchmarks.load.Span;
import io.zab.benchmarks.load.Waits;
import io.zab.benchmarks.support.ChildJvm;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The parent's handle of a JVM that hosts voters. {@link VoterHost} is the other side. */
public final class VoterJvm implements AutoCloseable {
    /** The system property that makes zab's voters in a JVM accept observers. */
    public static final String DYNAMIC_PROPERTY = "benchmark.dynamic";

    /** The system property that makes the voters in a JVM propose a typed command instead of the payload. */
    public static final String TYPED_PROPERTY = "benchmark.typed";

    /** The system property that makes zab's voters in a JVM pass the payload through a mount. */
    public static final String MOUNT_PROPERTY = "benchmark.mount";

    /** The system property that mounts zab's recipes. */
    public static final String RECIPES_PROPERTY = "benchmark.recipes";

    /** The system property that mounts the seats of {@link Bookings} on zab's voters. */
    public static final String SEATS_PROPERTY = "benchmark.seats";

    static final Gson JSON = new Gson();

    /** A request is one line: the command, the voter's index and an argument in JSON. The reply is JSON. */
    enum Command {
        START,
        STATUS,
        MEASURE,
        TIME_WRITES,
        MEASURE_COST,
        FILL_SEATS,
        OPEN_SEATS,
        BOOK,
        NODE_CPU,
        OBSERVER_MESSAGES,
        START_PACED_WRITES,
        TALLY,
        LONGEST_OUTAGE,
        TAKE_LOCK,
        HOLDS_LOCK,
        RESIZE_STATE,
        SNAPSHOTS,
        WRITE_ONCE,
        KEEP_WRITING,
        PAUSE,
        RECOVERY
    }

    /**
     * The state of a voter.
     *
     * @param epoch the epoch or term in which it accepts requests, or 0
     * @param position a number that grows as it applies writes
     * @param notReadyReason why it accepts no requests, if the system reports that
     */
    public record Status(
            long epoch,
            boolean leader,
            long position,
            @Nullable String notReadyReason) {}

    /**
     * A load to measure.
     *
     * @param payloadBytes the size of a write, or 0 for reads
     * @param linearizable whether reads are linearizable instead of local
     * @param blocking whether each request has a thread that waits for it
     * @param pids the processes whose CPU time counts
     */
    public record Load(
            int inFlight,
            int payloadBytes,
            boolean linearizable,
            boolean blocking,
            long warmUpMillis,
            long measuredMillis,
            List<Long> pids) {}

    /**
     * What a voter's writer has seen since an epoch ended.
     *
     * @param acknowledgedMicros when the first write of a later epoch was acknowledged, or null if none has been
     * @param errors all writes of this writer that failed or got no answer
     * @param steps the recent steps of failovers
     */
    public record Recovery(@Nullable Long acknowledgedMicros, long errors, List<Step> steps) {}

    /** One step of a failover, at a time given by {@link #micros}. */
    public record Step(long micros, String text) {}

    private final ChildJvm process;

    /** Starts a JVM without voters. */
    public VoterJvm(List<String> jvmOptions) throws IOException {
        this(List.of(), jvmOptions);
    }

    /** Starts a JVM without voters through a launcher, such as {@code taskset}. */
    public VoterJvm(List<String> launcher, List<String> jvmOptions) throws IOException {
        process = new ChildJvm(launcher, jvmOptions, VoterHost.class, List.of());
    }

    /** Converts a time to microseconds since 1970. All processes read the same wall clock. */
    public static long micros(Instant time) {
        return ChronoUnit.MICROS.between(Instant.EPOCH, time);
    }

    /** Starts a voter, but does not wait until it serves. */
    public void start(int voter, Layout layout) throws Exception {
        call(Command.START, voter, layout, Boolean.class, Duration.ZERO);
    }

    public Status status(int voter) throws Exception {
        return call(Command.STATUS, voter, true, Status.class, Duration.ZERO);
    }

    /** Runs a load at a voter. */
    public Throughput measure(int voter, Load load) throws Exception {
        Duration length = Duration.ofMillis(load.warmUpMillis() + load.measuredMillis());
        return call(Command.MEASURE, voter, load, Throughput.class, length);
    }

    /** Runs a load at a voter, and returns the times of its writes. */
    public TimedWrites.Result timeWrites(int voter, TimedWrites.Load load) throws Exception {
        Duration length = Duration.ofMillis(load.rampMillis() + load.measuredMillis());
        return call(Command.TIME_WRITES, voter, load, TimedWrites.Result.class, length);
    }

    /** Runs a load at a voter, and returns its latency and its cost. */
    public WriteCost measureCost(int voter, TimedWrites.Load load) throws Exception {
        Duration length = Duration.ofMillis(load.rampMillis() + load.measuredMillis());
        return call(Command.MEASURE_COST, voter, load, WriteCost.class, length);
    }

    /** Creates the seats of {@link Bookings}. zab needs {@link #SEATS_PROPERTY}. */
    public void fillSeats(int voter, int seats) throws Exception {
        call(Command.FILL_SEATS, voter, seats, Boolean.class, Duration.ofMillis(seats));
    }

    /** Prepares a voter for one call of {@link #book}. */
    public void openSeats(int voter, Bookings.Load load) throws Exception {
        call(Command.OPEN_SEATS, voter, load, Boolean.class, Duration.ZERO);
    }

    /** Runs the load that {@link #openSeats} has prepared. */
    public Bookings.Times book(int voter, Bookings.Load load) throws Exception {
        Duration length =
                Duration.ofMillis(load.writes().rampMillis() + load.writes().measuredMillis());
        return call(Command.BOOK, voter, load, Bookings.Times.class, length);
    }

    /** Returns the CPU time so far, as {@link NodeCpu} counts it. */
    public long nodeCpuNanos() throws Exception {
        return call(Command.NODE_CPU, 0, true, Long.class, Duration.ZERO);
    }

    /** Returns {@link Voter#observerMessages} of a node. */
    public long observerMessages(int voter) throws Exception {
        return call(Command.OBSERVER_MESSAGES, voter, true, Long.class, Duration.ZERO);
    }

    /** Starts {@link PacedWrites} at a voter. */
    public void startPacedWrites(int voter) throws Exception {
        call(Command.START_PACED_WRITES, voter, true, Boolean.class, Duration.ZERO);
    }

    /** Counts a voter's paced writes that were due in a period. */
    public PacedWrites.Tally tally(int voter, Span period) throws Exception {
        return call(Command.TALLY, voter, period, PacedWrites.Tally.class, Duration.ZERO);
    }

    /** Returns {@link PacedWrites#longestOutage} at a voter. */
    public long longestOutage(int voter, Span period) throws Exception {
        return call(Command.LONGEST_OUTAGE, voter, period, Long.class, Duration.ZERO);
    }

    /** Lets a zab voter take a lock of its own. It needs {@link #RECIPES_PROPERTY}. */
    public void takeLock(int voter) throws Exception {
        call(Command.TAKE_LOCK, voter, true, Boolean.class, Duration.ZERO);
    }

    /** Returns whether a voter has held the lock of {@link #takeLock} without interruption. */
    public boolean holdsLock(int voter) throws Exception {
        return call(Command.HOLDS_LOCK, voter, true, Boolean.class, Duration.ZERO);
    }

    /** Makes the later snapshots of a zab cluster with {@link #MOUNT_PROPERTY} this large. */
    public void resizeState(int voter, int mebibytes) throws Exception {
        call(Command.RESIZE_STATE, voter, mebibytes, Boolean.class, Duration.ZERO);
    }

    /** Returns the snapshots that a voter of zab has finished since the first call. */
    public List<Span> snapshots(int voter) throws Exception {
        return List.of(call(Command.SNAPSHOTS, voter, true, Span[].class, Duration.ZERO));
    }

    /** Waits until a voter serves, and has committed one write of 1 KiB. */
    public void writeOnce(int voter) throws Exception {
        call(Command.WRITE_ONCE, voter, 1024, Boolean.class, Duration.ZERO);
    }

    /** Starts a writer at a voter, which runs until the JVM ends. */
    public void keepWriting(int voter, int payloadBytes) throws Exception {
        call(Command.KEEP_WRITING, voter, payloadBytes, Boolean.class, Duration.ZERO);
    }

    /** Pauses or resumes a voter's writer. */
    public void setPaused(int voter, boolean paused) throws Exception {
        call(Command.PAUSE, voter, paused, Boolean.class, Duration.ZERO);
    }

    /** Returns what a voter's writer has seen after an epoch. */
    public Recovery recoveryAfter(int voter, long epoch) throws Exception {
        return call(Command.RECOVERY, voter, epoch, Recovery.class, Duration.ZERO);
    }

    private <T> T call(Command command, int voter, Object argument, Class<T> replyType, Duration length)
            throws Exception {
        process.send(command + " " + voter + " " + JSON.toJson(argument));
        return JSON.fromJson(process.receive(Waits.LIMIT.plus(length)), replyType);
    }

    public ChildJvm process() {
        return process;
    }

    @Override
    public void close() {
        process.close();
    }
}
