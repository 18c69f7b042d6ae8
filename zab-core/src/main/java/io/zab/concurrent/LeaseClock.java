package io.zab.concurrent;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * A monotonic clock that also counts the time for which the machine was suspended. Any thread.
 *
 * <p>{@link System#nanoTime} stops in a suspension, so the wall clock moves away from it. So it does when it is set.
 * Linux's uptime tells the two apart. Without it, a step forward counts as a suspension. This clock may therefore run
 * ahead: a holder may measure its own lease with it, but nothing may take a resource from another holder by it.
 */
public final class LeaseClock {
    /** The clock of this machine. */
    public static final LeaseClock SYSTEM =
            new LeaseClock(System::nanoTime, System::currentTimeMillis, LeaseClock::readUptime);

    /** More than one tick of the coarsest wall clock, which is that of Windows. */
    private static final long TOLERANCE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /** The leads are those of the wall clock and of the uptime over the monotonic clock. */
    private record Comparison(long wallLead, OptionalLong uptimeLead, long suspendedNanos) {}

    private final LongSupplier monotonicNanos;
    private final LongSupplier wallMillis;
    private final Supplier<OptionalLong> uptimeNanos;
    private final AtomicReference<Comparison> last;

    LeaseClock(LongSupplier monotonicNanos, LongSupplier wallMillis, Supplier<OptionalLong> uptimeNanos) {
        this.monotonicNanos = monotonicNanos;
        this.wallMillis = wallMillis;
        this.uptimeNanos = uptimeNanos;
        this.last = new AtomicReference<>(measure());
    }

    /** Returns the nanoseconds since an arbitrary origin. It reads a file only if the wall clock has jumped. */
    public long nanoTime() {
        Comparison known = last.get();
        long wall = wallNanos();
        long now = monotonicNanos.getAsLong();
        if (Math.abs(wall - now - known.wallLead()) > TOLERANCE_NANOS) {
            known = last.updateAndGet(this::compareWith);
            now = monotonicNanos.getAsLong();
        }
        return now + known.suspendedNanos();
    }

    private long wallNanos() {
        return TimeUnit.MILLISECONDS.toNanos(wallMillis.getAsLong());
    }

    /** A thread that loses a race measures again, so each suspension counts once. */
    private Comparison compareWith(Comparison before) {
        Comparison now = measure();
        long gap = now.uptimeLead().isPresent() && before.uptimeLead().isPresent()
                ? now.uptimeLead().getAsLong() - before.uptimeLead().getAsLong()
                : now.wallLead() - before.wallLead();
        return new Comparison(now.wallLead(), now.uptimeLead(), before.suspendedNanos() + Math.max(0, gap));
    }

    /** A pause between the readings would falsify the leads, so it takes the quickest of a few attempts. */
    private Comparison measure() {
        Comparison best = null;
        long shortest = Long.MAX_VALUE;
        for (int attempt = 0; best == null || (attempt < 5 && shortest > TOLERANCE_NANOS / 4); attempt++) {
            long began = monotonicNanos.getAsLong();
            long wall = wallNanos();
            OptionalLong uptime = uptimeNanos.get();
            long ended = monotonicNanos.getAsLong();
            if (best == null || ended - began < shortest) {
                shortest = ended - began;
                OptionalLong lead = uptime.isPresent() ? OptionalLong.of(uptime.getAsLong() - began) : uptime;
                best = new Comparison(wall - began, lead, 0);
            }
        }
        return best;
    }

    /** Unlike a channel, the stream also works on an interrupted thread. */
    static OptionalLong readUptime() {
        try (InputStream in = new FileInputStream("/proc/uptime")) {
            String seconds = new String(in.readAllBytes(), StandardCharsets.US_ASCII).split(" ", 2)[0];
            return OptionalLong.of((long) (Double.parseDouble(seconds) * 1e9));
        } catch (IOException | NumberFormatException _) {
            return OptionalLong.empty();
        }
    }
}
