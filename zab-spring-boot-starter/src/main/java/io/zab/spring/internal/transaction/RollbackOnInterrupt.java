package io.zab.spring.internal.transaction;

import io.zab.recipes.internal.process.Interrupts;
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
 * Rolls back the transactions that zab's interrupt of a job or handler cuts. Spring would commit half of the work, both
 * after an early return and after an {@link InterruptedException}, which is a checked exception.
 */
public final class RollbackOnInterrupt implements BeanPostProcessor {
    /** These transactions record a batch's status. If one fails, Spring Batch refuses to restart the batch. */
    private static final String BATCH_REPOSITORY = "org.springframework.batch.core.repository.";

    private final boolean alsoLater;

    /** @param alsoLater whether every transaction that begins while the interrupt is pending rolls back too */
    public RollbackOnInterrupt(boolean alsoLater) {
        this.alsoLater = alsoLater;
    }

    @Override
    public Object postProcessBeforeInitialization(Object bean, String beanName) {
        if (bean instanceof AbstractPlatformTransactionManager manager) {
            // The application may have set an immutable collection.
            List<TransactionExecutionListener> listeners = new ArrayList<>(manager.getTransactionExecutionListeners());
            listeners.add(new BeginListener());
            manager.setTransactionExecutionListeners(listeners);
        }
        return bean;
    }

    private final class BeginListener implements TransactionExecutionListener {
        @Override
        public void afterBegin(TransactionExecution transaction, @Nullable Throwable failure) {
            boolean later = Interrupts.wasSent();
            boolean caught = later && !Thread.currentThread().isInterrupted();
            if (failure == null
                    && !caught
                    && TransactionSynchronizationManager.isSynchronizationActive()
                    && !transaction.getTransactionName().startsWith(BATCH_REPOSITORY)) {
                TransactionSynchronizationManager.registerSynchronization(new Guard(later && !alsoLater));
            }
        }
    }

    /** A transaction that began with the interrupt pending is whole, unless one of its waits has consumed the interrupt. */
    private record Guard(boolean beganPending) implements TransactionSynchronization {
        @Override
        public void beforeCommit(boolean readOnly) {
            if (beganPending ? !Thread.currentThread().isInterrupted() : Interrupts.wasSent()) {
                throw new CancellationException(
                        "The transaction is rolled back, because zab interrupted its job or listener");
            }
        }
    }
}
