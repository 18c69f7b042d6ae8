package io.zab.concurrent;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * Warns if {@link Pinned} has no effect on this JVM. It starts with the first virtual caller, so a process without virtual
 * threads gets no scheduler for them. No thread waits for it.
 */
final class PinProbe {
    /** The probe occupies one carrier for this long. */
    private static final Duration PARK = Duration.ofMillis(10);

    private static final AtomicBoolean STARTED = new AtomicBoolean();

    private PinProbe() {}

    static void startOnce() {
        if (!STARTED.get() && !STARTED.getAndSet(true)) {
            try {
                Thread.ofVirtual().name("zab-pin-probe").start(PinProbe::probe);
            } catch (OutOfMemoryError _) {
                // The limit on threads must not fail the caller's action.
            }
        }
    }

    private static void probe() {
        if (seesUnmount(action -> Pinned.run(action::run), PARK)) {
            RelayedLogger.of(Pinned.class)
                    .warn(
                            "Java {} does not let zab pin virtual threads. While all carriers compute, a virtual thread that"
                                    + " calls zab can delay elections and lease renewals. Call zab from platform threads, or"
                                    + " use Java 25",
                            Runtime.version());
        }
    }

    /** Parks a virtual thread inside {@code pin}, and returns true only on proof that it gave up its carrier there. */
    static boolean seesUnmount(Consumer<Runnable> pin, Duration park) {
        Thread subject = Thread.startVirtualThread(() -> pin.accept(() -> LockSupport.parkNanos(park.toNanos())));
        while (subject.isAlive()) {
            // A description goes on with "@" and the carrier's name. It is not atomic, so the thread must be parked
            // first.
            if (subject.getState() == Thread.State.TIMED_WAITING
                    && subject.toString().endsWith("/timed_waiting")) {
                LockSupport.unpark(subject);
                return true;
            }
            LockSupport.parkNanos(PARK.toNanos() / 10);
        }
        return false;
    }
}
