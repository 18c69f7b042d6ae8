package io.zab.recipes.internal.queue;

import io.zab.recipes.Coordination;
import io.zab.recipes.internal.client.Claim;
import io.zab.recipes.internal.client.Lease;
import io.zab.recipes.internal.client.Outbox;
import io.zab.recipes.internal.client.RecipeClient;
import io.zab.recipes.internal.client.Scheduler;
import io.zab.recipes.internal.state.Checks;
import io.zab.recipes.queue.ConsumerOptions;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One message in a consumer, from its delivery until the handler has finished. The client's monitor guards its state;
 * only the codec and the handler run without it.
 */
final class HandlerRun<T> {
    private static final Logger LOG = LoggerFactory.getLogger(Coordination.class);
    private static final int EXTENSIONS_PER_LEASE = 3;

    enum Outcome {
        SUCCEEDED,
        FAILED,
        UNDECODABLE,
        INTERRUPTED
    }

    private final ConsumerLoop<T> consumer;
    private final QueueRequests queue;
    private final RecipeClient client;
    private final ConsumerOptions options;
    private final Claim claim;
    private final Lease session;
    private final long id;
    private final Message message;
    private @Nullable Thread thread;
    private Scheduler.@Nullable Alarm extension;
    private Scheduler.@Nullable Alarm timeout;
    /** The number of times that an extension was due since the last one was applied. */
    private int extensionsDue;
    /** The handler's own first ack or nack. */
    private @Nullable QueueCommand decision;

    private volatile @Nullable Outcome aborted;
    private boolean finished;

    HandlerRun(ConsumerLoop<T> consumer, Claim claim, Lease session, long id, Message message) {
        this.consumer = consumer;
        this.queue = consumer.queue;
        this.client = queue.client;
        this.options = consumer.options;
        this.claim = claim;
        this.session = session;
        this.id = id;
        this.message = message;
    }

    void start(HandlerThreads threads) {
        scheduleExtension();
        threads.execute(this::run, rejection -> {
            consumer.pause(rejection);
            abort(Outcome.INTERRUPTED);
        });
    }

    boolean isOnCurrentThread() {
        return Thread.currentThread().equals(thread);
    }

    // ---- The lease

    private void scheduleExtension() {
        extension = client.scheduler().after(options.lease().toNanos() / EXTENSIONS_PER_LEASE, this::extend);
    }

    private void extend() {
        if (++extensionsDue == EXTENSIONS_PER_LEASE) {
            // A whole lease has passed, so another consumer may have the message.
            onDeliveryEnded();
            return;
        }
        scheduleExtension();
        if (extensionsDue == 1) {
            QueueCommand extend =
                    new QueueCommand.Extend(id, message.token(), options.lease().toNanos());
            client.outbox().send(queue.queues.encode(extend), failure -> extensionsDue = 0);
        }
    }

    private static void cancel(Scheduler.@Nullable Alarm alarm) {
        if (alarm != null) {
            alarm.cancel();
        }
    }

    /** A handler that has ended the delivery itself may go on undisturbed, as long as the node runs. */
    void onDeliveryEnded() {
        cancel(extension);
        if (decision == null || client.isClosed()) {
            abort(Outcome.INTERRUPTED);
        }
    }

    /** Interrupts the handler. If it ignores that, the lease runs out and the message returns to the queue. */
    void abort(Outcome outcome) {
        if (finished || aborted != null) {
            return;
        }
        aborted = outcome;
        cancel(extension);
        if (thread != null) {
            thread.interrupt();
        } else {
            // The handler has not seen the message, so this costs no attempt.
            finished = true;
            client.claims().withdraw(claim, consumer.confirmation());
            consumer.onFinished(this, null);
        }
    }

    // ---- The handler's thread

    private void run() {
        if (!client.callLocked(this::begin)) {
            return;
        }
        Outcome outcome = Outcome.UNDECODABLE;
        try {
            // A codec may keep the array, and the handler may then change it.
            T value = consumer.codec.decode(message.value().clone());
            outcome = Outcome.FAILED;
            consumer.handler.handle(new Handled(value));
            outcome = Outcome.SUCCEEDED;
        } catch (Throwable t) {
            if (aborted == null || !(t instanceof InterruptedException)) {
                String step = outcome == Outcome.UNDECODABLE ? "decode" : "handle";
                LOG.warn("Cannot {} message {} of {} in attempt {}", step, id, queue.label(), message.attempts(), t);
            }
        } finally {
            Outcome result = outcome;
            client.runLocked(() -> finish(result));
        }
    }

    private boolean begin() {
        if (!session.isValid()) {
            abort(Outcome.INTERRUPTED);
        }
        if (finished) {
            return false;
        }
        thread = Thread.currentThread();
        client.beginManagedTask();
        timeout = options.handlerTimeout()
                .map(limit -> client.scheduler().after(limit.toNanos(), () -> onTimeout(limit)))
                .orElse(null);
        return true;
    }

    private void onTimeout(Duration limit) {
        LOG.warn("The handler of message {} of {} has run for {}, and is interrupted", id, queue.label(), limit);
        abort(Outcome.FAILED);
    }

    private void finish(Outcome ofHandler) {
        finished = true;
        thread = null;
        cancel(extension);
        cancel(timeout);
        Outcome outcome = ofHandler;
        Outcome abortedAs = aborted;
        if (abortedAs != null) {
            Thread.interrupted(); // The interrupt was meant for the handler.
            // The handler may have returned early because of the interrupt.
            outcome = abortedAs;
        }
        if (decision != null) {
            outcome = decision instanceof QueueCommand.Ack ? Outcome.SUCCEEDED : Outcome.FAILED;
        }
        client.claims().forget(claim);
        if (queue.queues.isLeased(id, message.token())) {
            // The handler's own command is repeated, because it may have failed.
            QueueCommand command = decision != null ? decision : commandFor(outcome);
            client.outbox()
                    .send(
                            queue.queues.encode(command),
                            session.isValid() ? consumer.confirmation() : Outbox.Waiter.NONE);
        }
        consumer.onFinished(this, outcome);
        client.endManagedTask();
    }

    private QueueCommand commandFor(Outcome outcome) {
        return switch (outcome) {
            case SUCCEEDED -> new QueueCommand.Ack(id, message.token());
            case FAILED -> nack(backoffNanos());
            case UNDECODABLE -> nack(Math.max(backoffNanos(), QueueHandle.UNDECODABLE_DELAY.toNanos()));
            case INTERRUPTED -> nack(0);
        };
    }

    private QueueCommand nack(long delayNanos) {
        return new QueueCommand.Nack(id, message.token(), delayNanos);
    }

    private long backoffNanos() {
        double doubled = Math.scalb((double) options.firstBackoff().toNanos(), message.attempts() - 1);
        return Math.min((long) doubled, options.maxBackoff().toNanos());
    }

    /** The delivery that the handler sees. */
    private final class Handled extends Leased<T> {
        Handled(T value) {
            super(HandlerRun.this.queue, HandlerRun.this.session, HandlerRun.this.id, message, value);
        }

        @Override
        public boolean isValid() {
            return aborted == null && super.isValid();
        }

        @Override
        public CompletableFuture<Boolean> ack() {
            decide(commandFor(Outcome.SUCCEEDED));
            return super.ack();
        }

        @Override
        public CompletableFuture<Boolean> nack(Duration delay) {
            long nanos = Checks.nanos(delay);
            decide(HandlerRun.this.nack(Checks.delay("delay", nanos) == null ? nanos : backoffNanos()));
            return super.nack(delay);
        }

        /** A shorter lease than the consumer's could run out before the consumer's next extension. */
        @Override
        public CompletableFuture<Boolean> extend(Duration lease) {
            boolean tooShort = Checks.nanos(lease) > 0 && lease.compareTo(options.lease()) < 0;
            return super.extend(tooShort ? options.lease() : lease);
        }

        private void decide(QueueCommand command) {
            client.runLocked(() -> {
                if (decision == null) {
                    decision = command;
                }
            });
        }
    }
}
