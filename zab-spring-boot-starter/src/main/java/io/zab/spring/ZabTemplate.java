package io.zab.spring;

import io.zab.Codec;
import io.zab.recipes.Coordination;
import io.zab.recipes.internal.process.queue.PreparedChange;
import io.zab.recipes.internal.process.queue.PreparedOffer;
import io.zab.recipes.internal.process.queue.PreparedRequest;
import io.zab.recipes.internal.process.queue.QueueHandle;
import io.zab.recipes.queue.OfferOptions;
import io.zab.recipes.queue.QueueOptions;
import io.zab.recipes.queue.WorkQueue;
import io.zab.spring.internal.send.PendingOffers;
import io.zab.spring.internal.send.QueueBounds;
import io.zab.spring.internal.send.SendBuffer;
import io.zab.spring.internal.trace.SendObserver;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletionException;
import org.springframework.util.ClassUtils;
import org.springframework.util.function.SingletonSupplier;

/**
 * Sends messages to {@link ZabListener} methods. Inject this bean. Thread-safe.
 *
 * <p>Outside a transaction, {@code send} returns when the cluster has stored the message, and throws the failures of
 * {@link WorkQueue#offer}. It waits for at most {@code zab.propose-timeout}, also if the thread is interrupted.
 *
 * <p>Inside a transaction, it encodes and checks the message at once, and offers it after the commit. A rollback, also
 * to a savepoint, drops it. If the offer is known to fail, as with a full queue or in a long outage, the commit throws
 * {@link io.zab.NotAppliedException} and the transaction rolls back. Otherwise the message is stored once: normally before
 * the commit returns, or else from a buffer in memory. <b>A crash loses the messages in that buffer.</b> Use an outbox
 * where that matters. Reactive transactions are not detected.
 *
 * <p>{@code cancel} and {@code reschedule} follow the same rules, and keep their order among a transaction's sends. With
 * a Micrometer tracer, a listener continues the trace of the {@code send}.
 */
public class ZabTemplate {
    /** The result of cancelling or rescheduling a message. */
    public enum Outcome {
        /** The message was cancelled or rescheduled. */
        APPLIED,
        /** No message with the key is waiting: a listener has it, it is a dead letter, or it is gone. */
        NOT_WAITING,
        /** The call was made in a transaction, so it takes effect at the commit, and its result is not reported. */
        DEFERRED
    }

    static final boolean HAS_TRANSACTIONS = ClassUtils.isPresent(
            "org.springframework.transaction.support.TransactionSynchronization", ZabTemplate.class.getClassLoader());

    private final Coordination recipes;
    /** Lazy, because an application need not have a mapper. */
    private final SingletonSupplier<Codec<Object>> json;

    private final SendBuffer buffer;
    private final QueueBounds bounds;
    private final SendObserver observer;
    /** Precedes a queue's name in {@code zab.queues}. */
    private final String prefix;

    ZabTemplate(Coordination recipes, JsonCodecs codecs, SendBuffer buffer, QueueBounds bounds, SendObserver observer) {
        this(recipes, SingletonSupplier.of(() -> codecs.of(Object.class)), buffer, bounds, observer, "");
    }

    private ZabTemplate(
            Coordination recipes,
            SingletonSupplier<Codec<Object>> json,
            SendBuffer buffer,
            QueueBounds bounds,
            SendObserver observer,
            String prefix) {
        this.recipes = recipes;
        this.json = json;
        this.buffer = buffer;
        this.bounds = bounds;
        this.observer = observer;
        this.prefix = prefix;
    }

    /** Returns a template for the queues of another service. Pass an empty string if that service has no namespace. */
    public ZabTemplate inNamespace(String namespace) {
        return new ZabTemplate(recipes.inNamespace(namespace), json, buffer, bounds, observer, namespace + ":");
    }

    /** Sends the payload as {@linkplain JsonCodecs JSON}. */
    public void send(String queue, Object payload) {
        send(queue, payload, OfferOptions.defaults());
    }

    /** Sends the payload as JSON, with a key, a priority or a delay. */
    public void send(String queue, Object payload, OfferOptions options) {
        send(queue, payload, options, json.obtain());
    }

    /**
     * Sends the payload with a codec. Use it if the listener names a codec, or if the JSON depends on a generic type, as
     * for a list of polymorphic values.
     */
    public <T> void send(String queue, T payload, OfferOptions options, Codec<T> codec) {
        PreparedOffer offer = handle(queue, codec).prepareOffer(payload, options);
        observer.observe(offer, () -> {
            if (!defer(offer)) {
                submit(offer);
            }
        });
    }

    /**
     * Removes the message that was sent with a {@linkplain OfferOptions#key(String) key}, as {@link WorkQueue#cancelByKey}
     * does. Whatever the outcome, the next send with the key adds a message.
     */
    public Outcome cancel(String queue, String key) {
        return change(handle(queue, Codec.bytes()).prepareCancel(key));
    }

    /**
     * Gives a new delay to the message that was sent with a key, as {@link WorkQueue#rescheduleByKey(String, Duration)}
     * does. If no such message is waiting, it adds none. To have a message in any case, cancel and send instead.
     */
    public Outcome reschedule(String queue, String key, Duration delay) {
        return change(handle(queue, Codec.bytes()).prepareReschedule(key, delay));
    }

    /** Like {@link #reschedule(String, String, Duration)}, with a time as in {@link WorkQueue#offerAt}. */
    public Outcome reschedule(String queue, String key, Instant time) {
        return change(handle(queue, Codec.bytes()).prepareReschedule(key, time));
    }

    private <T> QueueHandle<T> handle(String queue, Codec<T> codec) {
        return (QueueHandle<T>) recipes.queue(queue, codec, bounds.of(prefix + queue, QueueOptions.inherited()));
    }

    private Outcome change(PreparedChange change) {
        if (defer(change)) {
            return Outcome.DEFERRED;
        }
        return submit(change).equals(true) ? Outcome.APPLIED : Outcome.NOT_WAITING;
    }

    private boolean defer(PreparedRequest request) {
        return HAS_TRANSACTIONS && PendingOffers.defer(buffer, request);
    }

    private Object submit(PreparedRequest request) {
        buffer.awaitVersion(request);
        buffer.awaitEarlier(request);
        try {
            return request.submit().join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }
}
