package io.zab.spring.internal.send;

import io.zab.recipes.internal.process.queue.OfferForecast;
import io.zab.recipes.internal.process.queue.PreparedChange;
import io.zab.recipes.internal.process.queue.PreparedOffer;
import io.zab.recipes.internal.process.queue.PreparedRequest;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** The offers, and the changes by key, that wait for the commit of one transaction. */
public final class PendingOffers implements TransactionSynchronization {
    /** A client's send waits for the server's answers about this many queues. The commit asks about the others together. */
    private static final int EARLY_QUEUES_MAX = 8;

    private final SendBuffer buffer;
    private final Set<String> seenQueues = new HashSet<>();
    private final List<PreparedRequest> requests = new ArrayList<>();
    private final IdentityHashMap<Object, Integer> sizeAtSavepoint = new IdentityHashMap<>();

    private PendingOffers(SendBuffer buffer) {
        this.buffer = buffer;
    }

    /** Adds a request to the calling thread's transaction, or returns false if it has none. */
    public static boolean defer(SendBuffer buffer, PreparedRequest request) {
        if (!TransactionSynchronizationManager.isActualTransactionActive() && !Caller.isInTransactionCallback()) {
            return false;
        }
        if (TransactionSynchronizationManager.isSynchronizationActive()) {
            current(buffer).add(request);
            return true;
        }
        // The caller is in afterCompletion, as a @TransactionalEventListener is. Spring only logs its exceptions.
        try {
            OfferForecast.refresh(Backlog.offersOf(List.of(request)));
            buffer.reserve(request);
        } catch (RuntimeException e) {
            buffer.reportDropped(List.of(request), e.toString());
            throw e;
        }
        buffer.deliver(List.of(request));
        return true;
    }

    private void add(PreparedRequest request) {
        // A callback's offer may miss the check before the commit.
        if (request instanceof PreparedOffer
                && seenQueues.add(request.queue())
                && (seenQueues.size() <= EARLY_QUEUES_MAX || Caller.isCompletingTransaction())) {
            OfferForecast.refresh(List.of(request));
        }
        buffer.reserve(request);
        requests.add(request);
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
        sizeAtSavepoint.put(savepoint, requests.size());
    }

    @Override
    public void savepointRollback(Object savepoint) {
        // An unknown savepoint is older than the first offer.
        int kept = Math.min(sizeAtSavepoint.getOrDefault(savepoint, 0), requests.size());
        List<PreparedRequest> undone = requests.subList(kept, requests.size());
        buffer.release(undone);
        undone.clear();
    }

    /** An offer that a later callback adds misses this check, but has its place in the buffer. */
    @Override
    public void beforeCommit(boolean readOnly) {
        if (!requests.isEmpty()) {
            combine(); // A change can give a message a timer, which takes memory.
            buffer.requireDeliverable(requests);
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
        if (!requests.isEmpty()) {
            combine();
            List<PreparedRequest> due = List.copyOf(requests);
            requests.clear();
            buffer.deliver(due);
        }
    }

    /**
     * Applies the transaction's changes to its own earlier messages. Otherwise a consumer could take such a message
     * between its offer and its change.
     */
    private void combine() {
        Map<List<String>, PreparedChange> deciding = new HashMap<>();
        ArrayDeque<PreparedRequest> kept = new ArrayDeque<>();
        List<PreparedRequest> cancelled = new ArrayList<>();
        for (int i = requests.size() - 1; i >= 0; i--) {
            PreparedRequest request = requests.get(i);
            List<String> key = List.of(request.queue(), Objects.requireNonNullElse(request.key(), ""));
            PreparedChange later = deciding.get(key);
            if (later != null && later.isCancel()) {
                cancelled.add(request);
                continue;
            }
            if (request instanceof PreparedChange change && (later == null || change.isCancel())) {
                deciding.put(key, change);
            } else if (request instanceof PreparedOffer offer && later != null) {
                offer.scheduleAs(later);
            } else if (later != null) {
                request = later; // This change must still run, because it may release the key for the next offer.
            }
            kept.addFirst(request);
        }
        buffer.release(cancelled);
        requests.clear();
        requests.addAll(kept);
    }

    @Override
    public void afterCompletion(int status) {
        if (status == STATUS_COMMITTED) {
            // Offers are left if another synchronization's afterCommit has thrown, or has sent them.
            offerAll();
        } else if (!requests.isEmpty()) {
            buffer.release(requests);
            if (status == STATUS_UNKNOWN) {
                buffer.reportDropped(requests, "the outcome of the database's transaction is unknown");
            }
        }
    }
}
