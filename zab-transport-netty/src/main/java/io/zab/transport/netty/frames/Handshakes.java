package io.zab.transport.netty.frames;

import io.zab.concurrent.ThreadLimit;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/**
 * Computes TLS handshakes off the event loop, where they would delay renewals. Those that have begun come first.
 * Otherwise none would end during a failover, and every waiting client would keep adding more. Thread-safe.
 */
final class Handshakes {
    private final Deque<Runnable> steps = new ConcurrentLinkedDeque<>();
    private final Executor threads;

    Handshakes(Executor threads) {
        this.threads = threads;
    }

    /** Uses up to half of the processors. Idle threads end, so there is nothing to close. */
    static Handshakes onOwnThreads() {
        int count = Math.max(1, Runtime.getRuntime().availableProcessors() / 2);
        ThreadPoolExecutor pool =
                new ThreadPoolExecutor(count, count, 50, TimeUnit.MILLISECONDS, new LinkedBlockingQueue<>(), task -> {
                    return Thread.ofPlatform()
                            .daemon()
                            .name("zab-client-handshakes")
                            .unstarted(task);
                });
        pool.allowCoreThreadTimeOut(true);
        return new Handshakes(task -> {
            // At the thread limit the event loop computes the step. A step without a task would shift all later ones.
            if (!ThreadLimit.tryExecute(pool, task)) {
                task.run();
            }
        });
    }

    /** Returns the executor for one socket, which queues one step at a time. */
    Executor forSocket(BooleanSupplier isOpen) {
        AtomicBoolean begun = new AtomicBoolean();
        return step -> {
            Runnable unlessClosed = () -> {
                if (isOpen.getAsBoolean()) {
                    step.run();
                }
            };
            if (begun.getAndSet(true)) {
                steps.addFirst(unlessClosed);
            } else {
                steps.addLast(unlessClosed);
            }
            threads.execute(() -> steps.removeFirst().run());
        };
    }
}
