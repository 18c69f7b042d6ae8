package io.zab.spring.shedlock;

import java.lang.reflect.Method;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;
import org.junit.jupiter.api.function.Executable;
import org.junit.platform.commons.support.ReflectionSupport;

/** Repeats a failed test on a new instance, but only if the machine stalled while it ran. */
final class RepeatAfterStall implements InvocationInterceptor {
    private static final long STALL_NANOS = Duration.ofMillis(500).toNanos();
    private static final int RUNS = 3;

    @Override
    public void interceptTestMethod(
            Invocation<Void> invocation, ReflectiveInvocationContext<Method> call, ExtensionContext context)
            throws Throwable {
        run(System::nanoTime, invocation::proceed, () -> {
            try (AutoCloseable fresh = (AutoCloseable) ReflectionSupport.newInstance(call.getTargetClass())) {
                ReflectionSupport.invokeMethod(call.getExecutable(), fresh);
            }
        });
    }

    static void run(LongSupplier clock, Executable first, Executable again) throws Throwable {
        for (int run = 1; ; run++) {
            Watch watch = new Watch(clock);
            ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
            var _ = timer.scheduleWithFixedDelay(watch::hasStalled, 0, 20, TimeUnit.MILLISECONDS);
            try {
                (run == 1 ? first : again).execute();
                return;
            } catch (AssertionError | Exception e) {
                if (run == RUNS || !watch.hasStalled()) {
                    throw e;
                }
            } finally {
                timer.shutdownNow();
            }
        }
    }

    /** Detects a long gap between two calls. */
    private static final class Watch {
        private final LongSupplier clock;
        private long last;
        private boolean stalled;

        Watch(LongSupplier clock) {
            this.clock = clock;
            last = clock.getAsLong();
        }

        synchronized boolean hasStalled() {
            long now = clock.getAsLong();
            stalled |= now - last >= STALL_NANOS;
            last = now;
            return stalled;
        }
    }
}
