package io.zab.spring.internal.send;

import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionSynchronizationUtils;

/** Reads from the calling thread's stack what Spring has no API for. */
final class Caller {
    private Caller() {}

    /** A new transaction in afterCompletion clears the outer one's flags, but leaves its resources bound. */
    static boolean isInTransactionCallback() {
        return !TransactionSynchronizationManager.getResourceMap().isEmpty() && isInSynchronization();
    }

    /** Covers the callbacks, and the commit itself, in which JPA flushes and calls its entity listeners. */
    static boolean isCompletingTransaction() {
        return isIn(AbstractPlatformTransactionManager.class.getName()) || isInSynchronization();
    }

    private static boolean isInSynchronization() {
        return isIn(TransactionSynchronizationUtils.class.getName());
    }

    static boolean isInModulithListener() {
        return isIn("org.springframework.modulith.events.support.CompletionRegisteringAdvisor");
    }

    private static boolean isIn(String className) {
        return StackWalker.getInstance()
                .walk(frames -> frames.anyMatch(frame -> frame.getClassName().startsWith(className)));
    }
}
