package io.zab.benchmarks.links;

import java.time.Duration;

/**
 * What a link does to its IP packets in each direction. It drops them silently.
 *
 * @param packetBytesMax the size above which it drops a packet, or 0 for no limit
 * @param bytesPerSecond its rate, or 0 for no limit
 */
record Impairment(int lossPercent, Duration delay, int packetBytesMax, int bytesPerSecond) {
    static final Impairment NONE = loss(0);

    static Impairment loss(int percent) {
        return new Impairment(percent, Duration.ZERO, 0, 0);
    }

    static Impairment delay(int millis) {
        return new Impairment(0, Duration.ofMillis(millis), 0, 0);
    }

    static Impairment packetsUpTo(int bytes) {
        return new Impairment(0, Duration.ZERO, bytes, 0);
    }

    static Impairment rate(int bytesPerSecond) {
        return new Impairment(0, Duration.ZERO, 0, bytesPerSecond);
    }
}
