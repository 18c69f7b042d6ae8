package io.zab.spring.internal.transaction;

import io.zab.recipes.internal.client.Interrupts;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Rolls back the transactions of a job or handler that zab has interrupted. Spring would commit half of the work, both
 * after an early return and after an {@link InterruptedException}, which is a checked exception.
 */
public final class RollbackOnInterrupt implements BeanPostProcessor {
    @Override
    public Object postProcessBeforeInitialization(Object bean, String beanName) {
        if (bean instanceof AbstractPlatformTransactionManager manager) {
            // The application may have set an immutable collection.
            List<TransactionExecutionListener> listeners = new ArrayList<>(manager.getTransactionExecutionListeners());
            listeners.add(new Guard());
            manager.setTransactionExecutionListeners(listeners);
        }
        return bean;
    }

    private static final class Guard implements TransactionExecutionListener, TransactionSynchronization {
        @Override
        public void afterBegin(TransactionExecution transaction, @Nullable Throwable failure) {
            // A task that has caught its interrupt may clean up in a new transaction.
            boolean caught = Interrupts.wasSent() && !Thread.currentThread().isInterrupted();
            if (failure == null && !caught && TransactionSynchronizationManager.isSynchronizationActive()) {
                TransactionSynchronizationManager.registerSynchronization(this);
            }
        }

        @Override
        public void beforeCommit(boolean readOnly) {
            if (Interrupts.wasSent()) {
                throw new CancellationException(
                        "The transaction is rolled back, because zab interrupted its job or listener");
            }
        }
    }
}
