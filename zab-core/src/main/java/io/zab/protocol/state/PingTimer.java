package io.zab.protocol.state;

import io.zab.message.BootId;
import java.util.Arrays;

/**
 * Measures how much longer a ping took than the fastest recent one of the same process. A ping's arrival time minus its sending
 * time includes the distance and the difference between the two clocks, and that comparison removes both.
 */
final class PingTimer {
    /**
     * A lasting delay counts as distance after this many periods. The window slides, so that all links accept an equal
     * delay at the same time. A longer one would mistake the drift of ordinary clocks for a delay.
     */
    static final int WINDOW_PERIODS = 300;

    /** The shortest transit of each period, relative to {@link #firstTransit} because the clocks have arbitrary origins. */
    private final long[] fastest = new long[WINDOW_PERIODS];

    /** The process whose clock the pings show. */
    final BootId sender;

    private final long firstTransit;
    private int current;
    private long fastestOfAll;

    PingTimer(BootId sender, long firstTransit) {
        this.sender = sender;
        this.firstTransit = firstTransit;
        Arrays.fill(fastest, Long.MAX_VALUE);
    }

    /** Records a ping's arrival time minus its sending time, and returns its delay. */
    long record(long transit) {
        long relative = transit - firstTransit;
        fastest[current] = Math.min(fastest[current], relative);
        fastestOfAll = Math.min(fastestOfAll, relative);
        return relative - fastestOfAll;
    }

    void endPeriod() {
        current = (current + 1) % WINDOW_PERIODS;
        fastest[current] = Long.MAX_VALUE;
        fastestOfAll = Arrays.stream(fastest).min().orElseThrow();
    }
}
