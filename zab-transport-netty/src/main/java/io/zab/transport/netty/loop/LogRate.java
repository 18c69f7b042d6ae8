package io.zab.transport.netty.loop;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Limits how often one kind of line is logged. The interval doubles after each repetition. Not thread-safe. */
public final class LogRate {
    private static final long FIRST_NANOS = Duration.ofSeconds(10).toNanos();
    private static final long MAX_NANOS = Duration.ofMinutes(10).toNanos();

    private long loggedNanos;
    private long intervalNanos;
    private long unlogged;

    /** Returns null if the line must be suppressed, and otherwise its suffix, which counts the suppressed lines. */
    public @Nullable String admit(long nowNanos) {
        if (intervalNanos > 0 && nowNanos - loggedNanos < intervalNanos) {
            unlogged++;
            return null;
        }
        String suffix = unlogged == 0 ? "" : " (" + unlogged + " more times since the last such line)";
        intervalNanos = intervalNanos == 0 ? FIRST_NANOS : Math.min(2 * intervalNanos, MAX_NANOS);
        loggedNanos = nowNanos;
        unlogged = 0;
        return suffix;
    }
}
