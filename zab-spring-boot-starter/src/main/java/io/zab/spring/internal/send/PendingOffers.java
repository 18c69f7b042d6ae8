package io.zab.spring.internal.send;

import io.zab.recipes.internal.process.queue.PreparedOffer;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** The offers that wait for the commit of one transaction. */
public final class PendingOffers implements TransactionSynchronization {
    private final SendBuffer buffer;
    private final List<PreparedOffer> offers = new ArrayList<>();
    private final IdentityHashMap<Object, Integer> sizeAtSavepoint = new IdentityHashMap<>();

    private PendingOffers(SendBuffer buffer) {
        this.buffer = buffer;
    }

    /** Adds an offer to the calling thread's transaction, or returns false if it has none. */
    public static boolean defer(SendBuffer buffer, PreparedOffer offer) {
        if (!TransactionSynchronizationManager.isActualTransactionActive() && !Caller.isInTransactionCallback()) {
            return false;
        }
        if (TransactionSynchronizationManager.isSynchronizationActive()) {
            buffer.reserve(offer);
            current(buffer).offers.add(offer);
            return true;
        }
        // The caller is in afterCompletion, as a @TransactionalEventListener is. Spring only logs its exceptions.
        try {
            buffer.reserve(offer);
        } catch (RuntimeException e) {
            buffer.reportDropped(List.of(offer), e.toString());
            throw e;
        }
        buffer.deliver(List.of(offer));
        return true;
    }

    private static PendingOffers current(SendBuffer buffer) {
        for (TransactionSynchronization each : TransactionSynchronizationManager.getSynchronizations()) {
            if (each instanceof PendingOffers pending && pending.buffer.equals(buffer)) {
                return pending;
            }
        }
        PendingOffers pending = new PendingOffers(buffer);
        TransactionSynchronizationManager.registerSynchronization(pending);
        return pending;
    }

    @Override
    public void savepoint(Object savepoint) {
        sizeAtSavepoint.put(savepoint, offers.size());
    }

    @Override
    public void savepointRollback(Object savepoint) {
        // An unknown savepoint is older than the first offer.
        int kept = Math.min(sizeAtSavepoint.getOrDefault(savepoint, 0), offers.size());
        List<PreparedOffer> undone = offers.subList(kept, offers.size());
        buffer.release(undone);
        undone.clear();
    }

    /** An offer that a later callback adds misses this check, but has its place in the buffer. */
    @Override
    public void beforeCommit(boolean readOnly) {
        if (!offers.isEmpty()) {
            buffer.requireDeliverable(offers);
        }
    }

    /** Offers come last, because a failure skips all later callbacks, such as the evictions of a cache. */
    @Override
    public void beforeCompletion() {
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void afterCommit() {
                offerAll();
            }
        });
    }

    private void offerAll() {
        if (!offers.isEmpty()) {
            List<PreparedOffer> due = List.copyOf(offers);
            offers.clear();
            buffer.deliver(due);
        }
    }

    @Override
    public void afterCompletion(int status) {
        if (status == STATUS_COMMITTED) {
            // Offers are left if another synchronization's afterCommit has thrown, or has sent them.
            offerAll();
        } else if (!offers.isEmpty()) {
            buffer.release(offers);
            if (status == STATUS_UNKNOWN) {
                buffer.reportDropped(offers, "the outcome of the database's transaction is unknown");
            }
        }
    }
}
