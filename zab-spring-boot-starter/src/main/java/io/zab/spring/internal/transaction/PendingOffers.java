package io.zab.spring.internal.transaction;

import io.zab.recipes.LimitExceededException;
import io.zab.recipes.NameConflictException;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** The offers that wait for the commit of one transaction. */
public final class PendingOffers implements TransactionSynchronization {
    private static final Logger LOG = LoggerFactory.getLogger(PendingOffers.class);
    /** Lets offers share an fsync, and keeps a large transaction below the node's limit of requests in flight. */
    private static final int WINDOW = 32;

    private record Offer(String queue, Supplier<CompletableFuture<Long>> request) {}

    private final List<Offer> offers = new ArrayList<>();
    private final IdentityHashMap<Object, Integer> sizeAtSavepoint = new IdentityHashMap<>();

    private PendingOffers() {}

    /** Adds an offer to the calling thread's transaction, or returns false if it has none. */
    public static boolean defer(String queue, Supplier<CompletableFuture<Long>> request) {
        if (!TransactionSynchronizationManager.isSynchronizationActive()
                || !TransactionSynchronizationManager.isActualTransactionActive()) {
            return false;
        }
        current().offers.add(new Offer(queue, request));
        return true;
    }

    private static PendingOffers current() {
        for (TransactionSynchronization each : TransactionSynchronizationManager.getSynchronizations()) {
            if (each instanceof PendingOffers pending) {
                return pending;
            }
        }
        PendingOffers pending = new PendingOffers();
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
        offers.subList(kept, offers.size()).clear();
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
        List<Offer> due = List.copyOf(offers);
        offers.clear();
        List<Offer> failed = new ArrayList<>();
        Throwable cause = null;
        for (int from = 0; from < due.size(); from += WINDOW) {
            List<Offer> window = due.subList(from, Math.min(from + WINDOW, due.size()));
            List<CompletableFuture<Long>> results =
                    window.stream().map(offer -> offer.request().get()).toList();
            boolean answered = false;
            for (int i = 0; i < window.size(); i++) {
                try {
                    results.get(i).join();
                    answered = true;
                } catch (CompletionException e) {
                    failed.add(window.get(i));
                    cause = e.getCause();
                    answered |= cause instanceof LimitExceededException || cause instanceof NameConflictException;
                }
            }
            if (!answered) {
                // Without a quorum, each further window would wait for its own timeout.
                failed.addAll(due.subList(from + window.size(), due.size()));
                break;
            }
        }
        if (!failed.isEmpty()) {
            throw new IllegalStateException(
                    "The transaction has committed, but " + describe(failed) + " may be lost: " + cause, cause);
        }
    }

    @Override
    public void afterCompletion(int status) {
        if (status == STATUS_COMMITTED) {
            // Offers are left if another synchronization's afterCommit has thrown, or has sent them.
            offerAll();
        } else if (status == STATUS_UNKNOWN && !offers.isEmpty()) {
            LOG.error("Dropping {}, because the transaction's outcome is unknown", describe(offers));
        }
    }

    private static String describe(List<Offer> offers) {
        return offers.size() + " message(s) for "
                + offers.stream().map(Offer::queue).distinct().limit(10).toList();
    }
}
