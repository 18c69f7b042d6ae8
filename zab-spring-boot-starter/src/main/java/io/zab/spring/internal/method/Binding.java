package io.zab.spring.internal.method;

import io.zab.recipes.job.JobRunner;
import io.zab.recipes.queue.QueueConsumer;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * A checked method and the job or queue that will call it.
 *
 * @param name the name of the job or the queue
 * @param starter starts the calls, and may be used again after a stop
 */
record Binding(String name, Supplier<Running> starter) {
    /** A started job or consumer. */
    interface Running {
        /** Ends the calls without blocking. The future completes when those in progress have ended or were abandoned. */
        CompletableFuture<Void> stop();
    }

    /** A started consumer. */
    record Consuming(QueueConsumer consumer) implements Running {
        @Override
        public CompletableFuture<Void> stop() {
            return consumer.stop();
        }
    }

    /** A started job. */
    record Scheduled(String name, JobRunner runner) implements Running {
        @Override
        public CompletableFuture<Void> stop() {
            return runner.stop();
        }
    }
}
