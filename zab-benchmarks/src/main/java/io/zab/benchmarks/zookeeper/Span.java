package io.zab.benchmarks.zookeeper;

import java.time.Instant;

/** A period in microseconds of the wall clock, which all JVMs of a machine share. */
record Span(long start, long end) {
    static long now() {
        Instant now = Instant.now();
        return now.getEpochSecond() * 1_000_000 + now.getNano() / 1_000;
    }

    long micros() {
        return end - start;
    }

    boolean overlaps(Span other) {
        return start <= other.end && other.start <= end;
    }
}
