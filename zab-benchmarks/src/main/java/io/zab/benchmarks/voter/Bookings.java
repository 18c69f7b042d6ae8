package io.zab.benchmarks.voter;

import io.zab.benchmarks.load.Span;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/** A load whose writes each read a random seat's guest and replace it. */
public final class Bookings {
    /** The length of the guests with which a map begins. */
    public static final int GUEST_BYTES = 16;

    /** The ways to make such a write. */
    public enum Way {
        UPDATE("update"),
        COMMAND("command"),
        RAFT_COMMAND("JGroups-raft"),
        SHARED_SESSION("ZooKeeper, a session for each node"),
        OWN_SESSIONS("ZooKeeper, a session for each caller");

        private final String label;

        Way(String label) {
            this.label = label;
        }

        public String label() {
            return label;
        }
    }

    /**
     * A load to run at one voter.
     *
     * @param writes its payload is the guest, of at least {@link #GUEST_BYTES}
     * @param seats the number of seats among which a write chooses
     * @param scanned how many of the following entries a write reads first
     * @param waiters the conditions that wait meanwhile, each for an absent key of its own
     */
    public record Load(Way way, TimedWrites.Load writes, int seats, int scanned, int waiters) {}

    /**
     * The result at one voter.
     *
     * @param perSecond the rate of the writes that ended in the measured time
     * @param writes the number of writes that ended after the ramp, to which the mean and the percentile refer
     */
    public record Times(double perSecond, int writes, double meanMillis, double p99Millis) {}

    /** One write. */
    record Book(String seat, String guest, int scanned) {}

    /** A voter's access to the seats during one load. */
    interface Client extends AutoCloseable {
        void book(Book book, Voter.Reply reply) throws Exception;

        @Override
        default void close() {}
    }

    private Bookings() {}

    static String seat(int number) {
        return "seat-" + number;
    }

    /** Guests are random, because a record does not write a value that is unchanged. */
    static String guest(int bytes) {
        return HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextLong()) + "x".repeat(bytes - GUEST_BYTES);
    }

    static Times measure(Load load, Client client) throws Exception {
        TimedWrites.Load plan = load.writes();
        long from = Span.now() + plan.rampMillis() * 1_000;
        // A write that begins in the ramp can end after it, so the ramp's writes are needed too.
        TimedWrites.Load withRamp = new TimedWrites.Load(
                plan.callers(), plan.perSecond(), plan.payloadBytes(), 0, plan.rampMillis() + plan.measuredMillis());
        // Larger values have seats of their own, which sort first, so that no other load reads them.
        String prefix = plan.payloadBytes() == GUEST_BYTES ? "" : plan.payloadBytes() + "-";
        TimedWrites.Result result = TimedWrites.run(withRamp, reply -> {
            String seat = prefix + seat(ThreadLocalRandom.current().nextInt(load.seats()));
            client.book(new Book(seat, guest(plan.payloadBytes()), load.scanned()), reply);
        });
        return summarize(result.measured(), new Span(from, from + plan.measuredMillis() * 1_000));
    }

    /** A caller that starves lowers the rate, and its one long write raises the mean. */
    static Times summarize(List<Span> writes, Span period) {
        long ended = writes.stream()
                .filter(write -> write.end() >= period.start() && write.end() < period.end())
                .count();
        long[] micros = writes.stream()
                .filter(write -> write.end() >= period.start())
                .mapToLong(Span::micros)
                .sorted()
                .toArray();
        return new Times(
                ended * 1e6 / period.micros(),
                micros.length,
                Arrays.stream(micros).average().orElseThrow() / 1e3,
                micros[(int) Math.ceil(0.99 * micros.length) - 1] / 1e3);
    }
}
