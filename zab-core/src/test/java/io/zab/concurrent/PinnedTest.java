package io.zab.concurrent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class PinnedTest {
    /** A virtual thread describes itself with its carrier, after an {@code @}, while it has one. */
    private static boolean keepsCarrierWhileWaiting(Runnable body, Runnable end) throws InterruptedException {
        Thread thread = Thread.startVirtualThread(body);
        while (thread.getState() != Thread.State.WAITING) {
            Thread.yield();
        }
        boolean mounted = thread.toString().contains("@");
        end.run();
        thread.join();
        return mounted;
    }

    @Test
    void virtualThreadKeepsItsCarrierOnlyInsideTheAction() throws InterruptedException {
        var inside = new CompletableFuture<Boolean>();
        var outside = new CompletableFuture<Boolean>();

        assertThat(keepsCarrierWhileWaiting(() -> Pinned.call(inside::join), () -> inside.complete(true)))
                .isTrue();
        assertThat(keepsCarrierWhileWaiting(() -> Pinned.call(() -> outside).join(), () -> outside.complete(true)))
                .isFalse();
    }

    @Test
    void probeDetectsAPinWithoutEffect() {
        assertThat(PinProbe.seesUnmount(Runnable::run, Duration.ofSeconds(30))).isTrue();
    }

    @Test
    void probeFindsNoFaultOnThisJvm() {
        assertThat(PinProbe.seesUnmount(action -> Pinned.run(action::run), Duration.ofMillis(100)))
                .isFalse();
    }

    @Test
    void actionRunsOnTheCallingThreadAndPassesOnItsCheckedException() throws Exception {
        Object monitor = new Object();
        IOException failure = new IOException();
        try (var virtual = Executors.newVirtualThreadPerTaskExecutor()) {
            assertThat(virtual.submit(() -> Pinned.callLocked(
                                    monitor,
                                    () -> Thread.holdsLock(monitor)
                                            && Thread.currentThread().isVirtual()))
                            .get())
                    .isTrue();
            assertThatThrownBy(() -> virtual.submit(() -> Pinned.call(() -> {
                                throw failure;
                            }))
                            .get())
                    .cause()
                    .isSameAs(failure);
        }
    }
}
