package io.zab.spring.internal.method;

import io.zab.embedded.internal.Key;
import io.zab.recipes.internal.client.Interrupts;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.task.TaskDecorator;

/** Keeps a decorator that was written for web requests from stopping or repeating a call, which has no request. */
final class OptionalDecorator implements TaskDecorator {
    private static final Logger LOG = LoggerFactory.getLogger(MethodCalls.class);

    private final TaskDecorator decorator;
    private final AtomicBoolean warned = new AtomicBoolean();

    OptionalDecorator(TaskDecorator decorator) {
        this.decorator = decorator;
    }

    @Override
    public Runnable decorate(Runnable task) {
        return () -> {
            TrackedTask tracked = new TrackedTask(task);
            try {
                decorator.decorate(tracked).run();
            } catch (RuntimeException | AssertionError e) {
                if (tracked.withdraw() == State.FAILED || isDatabaseFailure(e) || Interrupts.wasSent()) {
                    throw e;
                }
                warnOnce(e);
            }
            if (tracked.withdraw() == State.NOT_RUN && !Interrupts.wasSent()) {
                warnOnce(null);
                task.run();
            }
        };
    }

    /** Ignoring a decorator's failed commit would lose the work. It compares names, because spring-tx is optional. */
    private static boolean isDatabaseFailure(Throwable failure) {
        for (Class<?> type = failure.getClass(); type != null; type = type.getSuperclass()) {
            if (type.getName().equals("org.springframework.transaction.TransactionException")
                    || type.getName().equals("org.springframework.dao.DataAccessException")) {
                return true;
            }
        }
        return false;
    }

    private void warnOnce(@Nullable Throwable cause) {
        if (!warned.getAndSet(true)) {
            LOG.warn(
                    "Jobs and listeners run without the TaskDecorator {} whenever it throws or does not run its task."
                            + " To fail such calls instead, set {}=true",
                    decorator,
                    Key.TASKS_REQUIRE_DECORATORS,
                    cause);
        }
    }

    private enum State {
        NOT_RUN,
        FAILED,
        RETURNED
    }

    /** Its lock prevents a second call if the decorator has passed the task to another thread. */
    private static final class TrackedTask implements Runnable {
        private final Runnable task;
        private final Lock lock = new ReentrantLock();
        private State state = State.NOT_RUN;
        private boolean withdrawn;

        TrackedTask(Runnable task) {
            this.task = task;
        }

        @Override
        public void run() {
            lock.lock();
            try {
                if (!withdrawn) {
                    state = State.FAILED;
                    task.run();
                    state = State.RETURNED;
                }
            } finally {
                lock.unlock();
            }
        }

        /** Waits for a call in progress, and prevents later ones. */
        State withdraw() {
            lock.lock();
            try {
                withdrawn = true;
                return state;
            } finally {
                lock.unlock();
            }
        }
    }
}
