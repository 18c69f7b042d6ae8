package io.zab.http.internal.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.slf4j.helpers.NOPLogger;

class PeriodicTest {
    @Test
    void loopSurvivesErrorsAndInterruptsUntilItsExecutorIsShutDown() throws Exception {
        var executor = Executors.newSingleThreadScheduledExecutor();
        CountDownLatch runs = new CountDownLatch(3);
        Runnable failing = () -> {
            Thread.currentThread().interrupt();
            throw new OutOfMemoryError("expected by the test");
        };
        try {
            Periodic.sweep(
                    executor,
                    3_600_000,
                    () -> false,
                    List.of(failing, runs::countDown),
                    NOPLogger.NOP_LOGGER,
                    "failed");

            assertThat(runs.await(60, TimeUnit.SECONDS)).isTrue();
        } finally {
            executor.shutdownNow();
        }
        assertThat(executor.awaitTermination(60, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void taskRunsAgainAfterAnError() throws Exception {
        var executor = Executors.newSingleThreadScheduledExecutor();
        CountDownLatch runs = new CountDownLatch(3);
        Runnable failing = () -> {
            runs.countDown();
            throw new OutOfMemoryError("expected by the test");
        };
        try {
            Periodic.repeat(executor, 1, failing, NOPLogger.NOP_LOGGER, "failed");

            assertThat(runs.await(60, TimeUnit.SECONDS)).isTrue();
        } finally {
            executor.shutdownNow();
        }
    }
}
