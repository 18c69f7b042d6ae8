package io.zab.recipes.internal.process;

import io.zab.concurrent.Wakeups;
import java.util.Deque;
import java.util.Objects;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * The queue of a {@code ThreadPoolExecutor} that avoids a thread switch for each callback. It wakes threads through
 * {@link Wakeups}, so that they find a whole batch. It also ends surplus threads, which would take turns under a steady
 * load and never reach their idle timeout.
 */
@SuppressWarnings("serial") // It is never serialized.
final class CallbackQueue extends LinkedBlockingQueue<Runnable> {
    /** One thread ends whenever threads have this often run out of work while another was idle already. */
    private static final int SURPLUS_WAITS = 256;

    /** The latest first. A thread that is removed from here polls the queue afterwards. */
    private final Deque<Thread> idle = new ConcurrentLinkedDeque<>();

    private final AtomicInteger surplusWaits = new AtomicInteger();

    @Override
    public boolean offer(Runnable task) {
        boolean added = super.offer(task);
        Thread thread = idle.poll();
        if (thread != null) {
            Wakeups.wake(thread);
        }
        return added;
    }

    @Override
    public Runnable take() throws InterruptedException {
        return Objects.requireNonNull(await(Long.MAX_VALUE));
    }

    /** The pool calls this while it has more than its core threads, and ends the thread if the result is null. */
    @Override
    public @Nullable Runnable poll(long timeout, TimeUnit unit) throws InterruptedException {
        boolean ends = isEmpty() && !idle.isEmpty() && surplusWaits.incrementAndGet() % SURPLUS_WAITS == 0;
        return await(ends ? 0 : unit.toNanos(timeout));
    }

    private @Nullable Runnable await(long nanos) throws InterruptedException {
        Runnable task = poll();
        for (long left = nanos; task == null && left > 0; task = poll()) {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            long start = System.nanoTime();
            idle.push(Thread.currentThread());
            if (isEmpty()) {
                LockSupport.parkNanos(this, left);
            }
            idle.remove(Thread.currentThread());
            left -= System.nanoTime() - start;
        }
        return task;
    }
}
