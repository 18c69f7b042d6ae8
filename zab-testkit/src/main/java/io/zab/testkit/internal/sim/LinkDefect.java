package io.zab.testkit.internal.sim;

import io.zab.message.Message;
import java.util.random.RandomGenerator;

/**
 * A lasting defect of a link, as it looks through TCP. No message is lost, but it arrives late and delays those behind it.
 *
 * @param dropsLargePackets whether the first message with records or requests stalls the connection, like too small an MTU
 */
record LinkDefect(int lossPercent, long delayNanos, boolean dropsLargePackets) {
    static final LinkDefect NONE = new LinkDefect(0, 0, false);

    /** The time after which Linux first sends a lost packet again. */
    private static final long RETRANSMISSION_NANOS = 200_000_000;

    private static final long STALL_NANOS = 1L << 50;

    /** Returns how much later than usual the message arrives. It uses the random source only on a lossy link. */
    long nanosFor(Message message, RandomGenerator random) {
        if (dropsLargePackets && QueueLimits.bytes(message) > 0) {
            return STALL_NANOS;
        }
        long nanos = delayNanos;
        for (int i = 0; i < 2 && lossPercent > 0 && random.nextInt(100) < lossPercent; i++) {
            nanos += RETRANSMISSION_NANOS;
        }
        return nanos;
    }
}
