package io.zab.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Codec;
import io.zab.recipes.internal.process.Engine;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class ThreadStartsTest {
    private static final int HANDLERS = 8;

    private final List<Throwable> createdUnderTheMonitor = new CopyOnWriteArrayList<>();
    private volatile @Nullable Object monitor;

    /** A thread's constructor calls this on the thread that creates it. */
    private final InheritableThreadLocal<Boolean> witness = new InheritableThreadLocal<>() {
        @Override
        protected Boolean childValue(Boolean value) {
            Object current = monitor;
            if (current != null && Thread.holdsLock(current)) {
                createdUnderTheMonitor.add(new Throwable("A thread is created here"));
            }
            return value;
        }
    };

    @Test
    void handlersCandidatesAndCallbacksGetTheirThreadsOutsideTheRecipesMonitor() throws Exception {
        witness.set(true);
        var running = new CountDownLatch(HANDLERS + 2);
        try (Zab zab = Zab.inMemory()) {
            monitor = Engine.of(zab.coordination()).process();
            var queue = zab.queue("calls", Codec.longs());
            for (long i = 0; i < HANDLERS; i++) {
                queue.offer(i).get();
            }

            queue.consume(HANDLERS, _ -> {
                running.countDown();
                running.await();
            });
            zab.election("primary").run(_ -> {
                running.countDown();
                Thread.sleep(Long.MAX_VALUE);
            });
            var _ = zab.lock("order").acquire().thenRun(running::countDown);
            running.await();

            assertThat(createdUnderTheMonitor).isEmpty();
        } finally {
            witness.remove();
        }
    }
}
