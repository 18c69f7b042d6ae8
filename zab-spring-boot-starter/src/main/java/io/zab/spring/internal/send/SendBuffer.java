package io.zab.spring.internal.send;

import io.zab.DeadlinePassedException;
import io.zab.MountHost;
import io.zab.NodeClosedException;
import io.zab.NotAppliedException;
import io.zab.OverloadedException;
import io.zab.PayloadTooLargeException;
import io.zab.ResultLostException;
import io.zab.embedded.internal.Backend;
import io.zab.recipes.internal.format.Checks;
import io.zab.recipes.internal.format.Kind;
import io.zab.recipes.internal.format.Refusal;
import io.zab.recipes.internal.process.queue.OfferForecast;
import io.zab.recipes.internal.process.queue.OfferTally;
import io.zab.recipes.internal.process.queue.PreparedOffer;
import io.zab.recipes.internal.process.queue.PreparedRequest;
import io.zab.spring.internal.send.Backlog.Entry;
import io.zab.spring.internal.send.Backlog.Receipt;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds the messages of transactions until their queues have stored them, and the changes by key among them. Thread-safe.
 *
 * <p>A message reserves its memory before the commit, so a committed one always fits. One thread offers the messages in
 * rounds. An offer has no deadline, and is repeated only if it is known to have added nothing. So each committed message
 * is stored once, or is logged and counted.
 */
public final class SendBuffer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SendBuffer.class);
    private static final int ROUND_MAX = 256;
    /** Leaves most of the priority lane to acknowledgements. */
    private static final int PRIORITY_ROUND_MAX = 32;

    /** Trace contexts have this fraction of the buffer's size for themselves, so that they never keep a message out. */
    private static final int TRACE_DIVISOR = 4;

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long IDLE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    /** Between two messages, a consumer neither holds one nor waits for one. */
    private static final long CONSUMER_GAP_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long WARNING_NANOS = TimeUnit.SECONDS.toNanos(10);

    private record Attempt(Entry entry, CompletableFuture<@Nullable Object> outcome) {}

    private final Availability availability;
    private final long bytesMax;
    private final long timeoutNanos;
    private final long drainNanos;
    private final Thread sender = new Thread(this::run, "zab-template");
    private final AtomicLong pending = new AtomicLong();
    private final AtomicLong dropped = new AtomicLong();
    private final AtomicLong unconfirmed = new AtomicLong();
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition progress = lock.newCondition();
    private volatile boolean wakeUp;
    private volatile boolean closed;

    // All guarded by the lock.
    private final Map<String, Backlog> backlogs = new HashMap<>();
    /** The offers that wait for the outcome of their transaction, and for whose queues no consumer frees capacity. */
    private final Set<PreparedOffer> committing = new HashSet<>();

    private final List<Attempt> round = new ArrayList<>();
    /** Why the node rejected an offer of the last round. */
    private @Nullable NotAppliedException rejection;

    private long reservedBytes;
    private long traceBytes;
    private long sequence;
    private long warnAt = System.nanoTime();
    private boolean closing;

    public SendBuffer(Backend backend, long bytesMax, Duration proposeTimeout, Duration shutdownTimeout) {
        this.bytesMax = bytesMax;
        this.timeoutNanos = Checks.nanos(proposeTimeout);
        this.drainNanos = Math.max(timeoutNanos, Checks.nanos(shutdownTimeout));
        this.availability = new Availability(backend, timeoutNanos);
    }

    public void start() {
        sender.setDaemon(true);
        sender.start();
    }

    /** Returns the number of committed messages that are not stored yet. */
    public long pending() {
        return pending.get();
    }

    /** Returns the number of messages that were given up. */
    public long dropped() {
        return dropped.get();
    }

    /** Returns the number of offers that were applied with an unknown result. */
    public long unconfirmed() {
        return unconfirmed.get();
    }

    // ---- The transaction's thread

    /**
     * Waits until a request outside a transaction cannot overtake a committed one for its key, or throws. A send that
     * overtook a cancellation would be lost.
     */
    public void awaitEarlier(PreparedRequest request) {
        if (request.key() == null || pending() == 0) {
            return;
        }
        locked(() -> {
            if (!await(timeoutNanos, () -> {
                Backlog backlog = backlogs.get(request.queue());
                return backlog == null || !backlog.keys.mustPrecede(request);
            })) {
                throw new DeadlinePassedException("Not applied: an earlier transaction's request for the same key of "
                        + Kind.QUEUE.named(request.queue()) + " still waits for the cluster. Try again later");
            }
        });
    }

    /** Reserves memory or throws. The caller must later release, drop or deliver the request. */
    void reserve(PreparedRequest request) {
        if (request instanceof PreparedOffer offer) {
            offer.requirePossible();
        } else {
            // A callback's change misses the check before the commit, and would hold its queue up until the upgrade.
            locked(() -> requireSupported(request));
        }
        long bytes = request.heapBytes();
        locked(() -> {
            await(timeoutNanos, () -> reservedBytes + bytes <= bytesMax || !isFlowing(backlogs.keySet()));
            if (reservedBytes + bytes > bytesMax) {
                throw new OverloadedException("Not applied: the messages of transactions take " + reservedBytes + " of "
                        + bytesMax + " bytes, and this one needs " + bytes
                        + ". Try again later, send fewer in one transaction, or raise zab.template.buffer-max");
            }
            if (request instanceof PreparedOffer offer && traceBytes + traceBytes(offer) > bytesMax / TRACE_DIVISOR) {
                offer.setTrace("");
            }
            account(request, 1);
        });
    }

    private void account(PreparedRequest request, int sign) {
        reservedBytes += sign * request.heapBytes();
        traceBytes += request instanceof PreparedOffer offer ? sign * traceBytes(offer) : 0;
    }

    private static long traceBytes(PreparedOffer offer) {
        return 2L * offer.trace().length();
    }

    void release(List<PreparedRequest> requests) {
        locked(() -> requests.forEach(request -> {
            account(request, -1);
            endCommit(request);
        }));
    }

    private void endCommit(PreparedRequest request) {
        if (request instanceof PreparedOffer offer) {
            committing.remove(offer);
        }
    }

    private void requireSupported(PreparedRequest request) {
        await(timeoutNanos, () -> request.isSupported() || request.isHeld());
        if (!request.isSupported()) {
            throw new NotAppliedException("Not applied: " + request.describeUnsupported());
        }
    }

    /** Throws if a transaction with these requests should roll back. */
    void requireDeliverable(List<PreparedRequest> requests) {
        List<PreparedOffer> offers = Backlog.offersOf(requests);
        locked(() -> {
            await(timeoutNanos, () -> !availability.isStarting());
            availability.requireNoOutage();
            offers.forEach(this::requireSupported);
        });
        OfferForecast.refresh(offers);
        offers.forEach(PreparedOffer::requireSuitableQueue);
        locked(() -> {
            requireCapacity(offers);
            if (closing) {
                throw new NodeClosedException("Not applied: the application is shutting down. Use another instance");
            }
            if (rejection != null && !(rejection instanceof OverloadedException)) {
                throw new NotAppliedException(String.valueOf(rejection.getMessage()));
            }
        });
    }

    /** Each queue must hold its offers, and the memory must hold those of all queues without a consumer together. */
    private void requireCapacity(List<PreparedOffer> offers) {
        Set<String> unconsumed = new HashSet<>();
        var queues = offers.stream().collect(Collectors.groupingBy(PreparedOffer::queue));
        queues.forEach((queue, ofQueue) -> {
            if (!awaitCapacity(ofQueue).consumed()) {
                unconsumed.add(queue);
            }
        });
        List<PreparedOffer> staying = offers.stream()
                .filter(offer -> unconsumed.contains(offer.queue()))
                .toList();
        if (queues.size() > 1 && !staying.isEmpty()) {
            var _ = awaitCapacity(staying);
        }
        committing.addAll(staying);
    }

    /** More messages than fit may pass through a queue that has a consumer, unless it is already full. */
    private OfferForecast awaitCapacity(List<PreparedOffer> offers) {
        Set<String> queues = offers.stream().map(PreparedOffer::queue).collect(Collectors.toSet());
        long began = System.nanoTime();
        while (true) {
            List<OfferTally> ahead = new ArrayList<>();
            queues.stream().map(backlogs::get).filter(Objects::nonNull).forEach(backlog -> ahead.add(backlog.offers));
            var own = OfferForecast.of(offers, ahead, 1);
            Refusal refusal = own.refusal();
            if (refusal == null && !own.consumed() && addOthers(ahead, queues)) {
                refusal = OfferForecast.of(offers, ahead, 1).refusal();
            }
            if (refusal == null) {
                return own;
            }
            // Messages in flight may count twice, so they do not prove that the queue is full.
            boolean full = own.accepted() == 0 && !isFlowing(queues);
            if (full || (!own.consumed() && System.nanoTime() - began > CONSUMER_GAP_NANOS)) {
                throw refusal.toException();
            }
            if (own.consumed()) {
                return own;
            }
            await(5 * POLL_NANOS, () -> false);
            unlocked(() -> OfferForecast.refresh(offers));
        }
    }

    /** Adds the committing transactions, and the backlogs of other queues without a consumer. Returns whether there are any. */
    private boolean addOthers(List<OfferTally> ahead, Set<String> queues) {
        Map<String, OfferTally> others = new HashMap<>();
        committing.forEach(
                offer -> others.computeIfAbsent(offer.queue(), OfferTally::new).add(offer, 1));
        int before = ahead.size();
        ahead.addAll(others.values());
        backlogs.forEach((queue, backlog) -> {
            if (!backlog.consumed && !queues.contains(queue)) {
                ahead.add(backlog.offers);
            }
        });
        return ahead.size() > before;
    }

    /** Takes committed requests. The caller still holds its connection, so it waits for them only until a retry is needed. */
    void deliver(List<PreparedRequest> requests) {
        Receipt receipt = new Receipt();
        Set<String> queues = new HashSet<>();
        locked(() -> {
            for (PreparedRequest request : requests) {
                endCommit(request);
                Backlog backlog = backlogs.computeIfAbsent(request.queue(), Backlog::new);
                backlog.add(new Entry(sequence++, request, backlog, receipt));
                queues.add(request.queue());
            }
            receipt.open = requests.size();
            pending.addAndGet(requests.size());
            if (closed || availability.hasStopped()) {
                giveUp("the node or its sender has stopped");
            }
            wakeSender();
            long began = System.nanoTime();
            await(timeoutNanos, () -> receipt.open == 0 || !(isFlowing(queues) || availability.isStarting()));
            // Spring Modulith forgets an event when its listener returns, so a crash would lose a buffered message.
            if (receipt.open > 0
                    && Caller.isInModulithListener()
                    && !await(timeoutNanos - (System.nanoTime() - began), () -> receipt.open == 0)) {
                throw new IllegalStateException("The transaction has committed, but " + receipt.open + " of "
                        + describe(requests) + " are not stored yet. Let Spring Modulith resubmit the event");
            }
            if (receipt.failure != null) {
                throw new IllegalStateException(
                        "The transaction has committed, but " + describe(requests) + " may be lost: " + receipt.failure,
                        receipt.failure);
            }
        });
    }

    void reportDropped(List<PreparedRequest> requests, String reason) {
        dropped.addAndGet(requests.size());
        LOG.error("Giving up {}: {}", describe(requests), reason);
    }

    /** Returns whether these queues have buffered messages, and none of them waits for a retry. */
    private boolean isFlowing(Set<String> queues) {
        return rejection == null
                && availability.poll()
                && queues.stream().anyMatch(backlogs::containsKey)
                && queues.stream().map(backlogs::get).allMatch(backlog -> backlog == null || backlog.obstacle == null);
    }

    // ---- The sender's thread

    private void run() {
        try {
            while (!closed && !availability.hasStopped()) {
                wakeUp = false;
                locked(() -> {
                    if (round.stream().allMatch(attempt -> attempt.outcome().isDone())) {
                        finishRound();
                        progress.signalAll();
                        List<PreparedRequest> oldest = backlogs.values().stream()
                                .map(backlog -> backlog.entries.getFirst().request())
                                .toList();
                        unlocked(() -> OfferForecast.refreshBriefly(oldest));
                        beginRound();
                        progress.signalAll();
                    }
                });
                boolean idle = availability.poll() && pending() == 0;
                // A wait for a lock may have consumed the permit of unpark.
                if (!wakeUp) {
                    LockSupport.parkNanos(idle ? IDLE_NANOS : POLL_NANOS);
                }
            }
        } finally {
            locked(() -> giveUp("the node or its sender has stopped"));
        }
    }

    private void wakeSender() {
        wakeUp = true;
        LockSupport.unpark(sender);
    }

    private void beginRound() {
        // Bulk writes would otherwise take every permit that becomes free.
        boolean urgent = rejection instanceof OverloadedException;
        int max = urgent ? PRIORITY_ROUND_MAX : ROUND_MAX;
        List<Entry> due = backlogs.values().stream()
                .flatMap(backlog -> backlog.due(max, closing).stream())
                .sorted(Comparator.comparingLong(Entry::sequence))
                .limit(max)
                .toList();
        for (Entry entry : due) {
            CompletableFuture<?> result = entry.request()
                    .submitWithoutDeadline(
                            urgent ? MountHost.Lane.PRIORITY : MountHost.Lane.DIRECT, entry.backlog().exceedsBounds);
            round.add(new Attempt(entry, result.handle((value, failure) -> failure == null ? value : failure)));
            if (result.isCompletedExceptionally()) {
                break; // A later message would overtake this one.
            }
        }
        if (!round.isEmpty()) {
            var _ = CompletableFuture.allOf(round.stream().map(Attempt::outcome).toArray(CompletableFuture<?>[]::new))
                    .thenRun(this::wakeSender);
        }
        if (System.nanoTime() - warnAt >= 0) {
            backlogs.values().stream()
                    .filter(each -> each.obstacle != null)
                    .findAny()
                    .ifPresent(backlog -> {
                        warnAt = System.nanoTime() + WARNING_NANOS;
                        LOG.warn("{} committed message(s) wait in memory for a retry: {}", pending(), backlog.obstacle);
                    });
        }
    }

    private void finishRound() {
        if (!round.isEmpty() || backlogs.isEmpty()) {
            rejection = null;
        }
        List<PreparedRequest> withoutResult = new ArrayList<>();
        for (Attempt attempt : round) {
            Entry entry = attempt.entry();
            Object outcome = attempt.outcome().getNow(null);
            if (outcome instanceof Refusal refusal) {
                entry.backlog().retryLater(refusal.message());
            } else if (outcome instanceof NotAppliedException e && !(e instanceof PayloadTooLargeException)) {
                rejection = e;
                entry.backlog().retryLater(String.valueOf(e.getMessage()));
            } else if (outcome instanceof ResultLostException) {
                withoutResult.add(entry.request());
                remove(entry);
            } else if (outcome instanceof Throwable failure) {
                entry.receipt().failure = failure;
                reportDropped(List.of(entry.request()), failure.toString());
                remove(entry);
            } else if (outcome != null) {
                remove(entry);
            }
        }
        round.clear();
        if (!withoutResult.isEmpty()) {
            unconfirmed.addAndGet(withoutResult.size());
            LOG.warn(
                    "The node caught up from a snapshot, so it has no result for {}. They are stored unless the queue was full",
                    describe(withoutResult));
        }
    }

    private void remove(Entry entry) {
        Backlog backlog = entry.backlog();
        backlog.remove(entry);
        if (backlog.entries.isEmpty()) {
            backlogs.remove(entry.request().queue());
        }
        account(entry.request(), -1);
        entry.receipt().open--;
        pending.decrementAndGet();
    }

    // ---- Shutdown

    /** Waits for the buffered messages and for transactions that are committing, and gives up what is left. */
    @Override
    public void close() {
        locked(() -> {
            closing = true;
            await(drainNanos, () -> reservedBytes == 0 || closed);
            giveUp("the cluster did not confirm them before the shutdown");
        });
        wakeSender();
    }

    private void giveUp(String reason) {
        closing = true;
        closed = true;
        finishRound();
        NodeClosedException failure = new NodeClosedException(reason);
        for (Backlog backlog : List.copyOf(backlogs.values())) {
            List<Entry> left = List.copyOf(backlog.entries);
            reportDropped(left.stream().map(Entry::request).toList(), reason);
            for (Entry entry : left) {
                entry.receipt().failure = failure;
                remove(entry);
            }
        }
    }

    private void locked(Runnable action) {
        lock.lock();
        try {
            action.run();
        } finally {
            lock.unlock();
        }
    }

    /** Releases the lock meanwhile, as {@link #await} does, so that no other thread waits for the round trip. */
    private void unlocked(Runnable roundTrip) {
        lock.unlock();
        try {
            roundTrip.run();
        } finally {
            lock.lock();
        }
    }

    /** Returns whether the condition came true in time. An interrupt is kept, and does not end the wait. */
    private boolean await(long nanos, BooleanSupplier condition) {
        long began = System.nanoTime();
        boolean interrupted = false;
        boolean met = condition.getAsBoolean();
        while (!met && System.nanoTime() - began < nanos) {
            try {
                progress.awaitNanos(POLL_NANOS);
            } catch (InterruptedException _) {
                interrupted = true;
            }
            met = condition.getAsBoolean();
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
        return met;
    }

    private static String describe(List<PreparedRequest> requests) {
        return requests.size() + " message(s) for "
                + requests.stream()
                        .map(PreparedRequest::queue)
                        .distinct()
                        .limit(10)
                        .toList();
    }
}
