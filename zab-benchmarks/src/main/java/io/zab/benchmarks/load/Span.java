package io.zab.benchmarks.load;

import java.time.Instant;

/** A period in microseconds of the wall clock, which all JVMs of a machine share. */
public record Span(long start, long end) {
    public static long now() {
        Instant now = Instant.now();
        return now.getEpochSecond() * 1_000_000 + now.getNano() / 1_000;
    }

    public long micros() {
        return end - start;
    }

    public boolean overlaps(Span other) {
        return start <= other.end && other.start <= end;
    }
}
