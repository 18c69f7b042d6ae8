package io.zab.spring.internal.method;

import io.zab.embedded.internal.Key;
import io.zab.recipes.internal.process.Interrupts;
import java.sql.SQLException;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.task.TaskDecorator;
import org.springframework.dao.DataAccessException;
import org.springframework.transaction.TransactionException;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/** Keeps a decorator that was written for web requests from stopping or repeating a call, which has no request. */
final class OptionalDecorator implements TaskDecorator {
    private static final Logger LOG = LoggerFactory.getLogger(MethodCalls.class);
    private static final boolean HAS_TRANSACTIONS = ClassUtils.isPresent(
            "org.springframework.transaction.TransactionException", OptionalDecorator.class.getClassLoader());
    private static final int CAUSES_MAX = 16;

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
            } catch (Exception | AssertionError e) {
                if (failsCall(tracked.withdraw(), e) || Interrupts.wasSent()) {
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

    /** Ignoring a decorator's failed commit would lose the work, and a callback can fail a commit with any exception. */
    private static boolean failsCall(State state, Throwable failure) {
        return switch (state) {
            case NOT_RUN -> HAS_TRANSACTIONS && failure instanceof TransactionException;
            case RETURNED ->
                Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                        .limit(CAUSES_MAX)
                        .anyMatch(OptionalDecorator::isDatabaseFailure);
            case FAILED, RETURNED_IN_TRANSACTION -> true;
        };
    }

    private static boolean isInTransaction() {
        return HAS_TRANSACTIONS && TransactionSynchronizationManager.isActualTransactionActive();
    }

    private static boolean isDatabaseFailure(Throwable failure) {
        return failure instanceof SQLException
                || (HAS_TRANSACTIONS
                        && (failure instanceof TransactionException || failure instanceof DataAccessException));
    }

    private void warnOnce(@Nullable Throwable cause) {
        if (!warned.getAndSet(true)) {
            LOG.warn(
                    "Jobs and listeners run without the TaskDecorator {} whenever it throws or does not run its task."
                            + " To fail such calls instead, remove {}=false",
                    decorator,
                    Key.TASKS_REQUIRE_DECORATORS,
                    cause);
        }
    }

    private enum State {
        NOT_RUN,
        FAILED,
        RETURNED,
        /** The task has returned inside a transaction that this decorator began. */
        RETURNED_IN_TRANSACTION
    }

    /** Its lock prevents a second call if the decorator has passed the task to another thread. */
    private static final class TrackedTask implements Runnable {
        private final Runnable task;
        private final Lock lock = new ReentrantLock();
        private final boolean outerTransaction = isInTransaction();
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
                    state = isInTransaction() && !outerTransaction ? State.RETURNED_IN_TRANSACTION : State.RETURNED;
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
