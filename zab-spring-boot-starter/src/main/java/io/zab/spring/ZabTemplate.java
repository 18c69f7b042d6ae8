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
 *
 * <h2>Before the commit</h2>
 *
 * <p>A transaction may exceed the free capacity only for a queue that has a consumer. The messages of transactions that
 * this instance is committing already count against that capacity. If other senders take it meanwhile, the messages
 * wait in the buffer. Each counts towards {@code zab.template.buffer-max} with its size and about 350 bytes, or 750
 * with a key.
 *
 * <p>A client asks its server about each of a transaction's first eight queues in {@code send}, and about all at the
 * commit, 128 in a round trip. Storing then takes up to two round trips for every 256 messages, and more near a limit
 * or with over 128 queues. A callback's {@code send} asks about each new queue. A {@code @TransactionalEventListener}
 * that runs after the commit also waits until each message is stored.
 *
 * <h2>After the commit</h2>
 *
 * <p>Each queue gets the buffered messages in order, and a full queue delays no other. A send outside a transaction can
 * overtake them. So can a later message, if other senders fill the queue while both are in flight.
 *
 * <p>zab logs and counts these cases, in which a message may not be stored:
 *
 * <ul>
 *   <li><b>The drain times out, or the node stops after a fatal error.</b> The messages are given up. A commit that
 *       still waits throws {@code IllegalStateException}.
 *   <li><b>A callback sends after the commit, and the message is too large or the buffer is full.</b> {@code send}
 *       throws. In {@code afterCommit}, the caller of the commit gets the exception, and zab does not count it.
 *   <li><b>Spring cannot tell whether the database has committed.</b> The messages are given up.
 *   <li><b>The node catches up from a snapshot while an offer is in flight.</b> The offer is not repeated. Its message
 *       is stored unless other senders had just filled the queue.
 * </ul>
 *
 * <h2>Cancelling and rescheduling</h2>
 *
 * <p>{@code cancel} and {@code reschedule} make the queue's changes by key. In a transaction or its callbacks they use
 * the buffer as a message does, and count in its meters. A rollback drops them, and a crash can lose them.
 *
 * <ul>
 *   <li>The requests for one key take effect in the order of their calls and commits. A cancellation may pass requests
 *       for other keys, such as a message that waits for a full queue.
 *   <li>A change of the transaction's own message applies before any listener sees that message.
 *   <li>Outside a transaction, a call first waits for this instance's buffered changes of its key, and a change also
 *       for the buffered sends. After {@code zab.propose-timeout} it throws {@code NotAppliedException}. The methods of
 *       {@code WorkQueue} ignore transactions and the buffer.
 * </ul>
 *
 * <h2>Traces</h2>
 *
 * <p>A message's trace context has at most 512 characters, including its fields' names. A longer one loses its longest
 * baggage members until it fits, and the trace continues. It takes 160 bytes, and two for each character of the context
 * and the queue's name, but only from free memory: other data evicts the newest contexts. The message also goes without
 * one if:
 *
 * <ul>
 *   <li>An observation's handler throws. The sender logs this, and lost baggage, at most once a minute.
 *   <li>The message fits the payload limit only without it.
 *   <li>The contexts of buffered messages already take a quarter of {@code zab.template.buffer-max}, which they have in
 *       addition.
 *   <li>The upgrade that brings traces is not finished, or the sender has yet to learn that it is.
 * </ul>
 *
 * <p>In a transaction, the send's span ends when {@code send} returns. A repeated key and {@code reschedule} keep the
 * first context. {@code WorkQueue.offer} sends none, and a consumer that you start in code ignores it.
 *
 * <h2>The relay of an outbox</h2>
 *
 * <p>A relay needs no transaction. If it has one, as Spring Modulith's module listeners do, the commit holds its
 * connection until the messages are stored. After {@code zab.propose-timeout} it throws {@code IllegalStateException},
 * so the registry keeps the event.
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
        buffer.awaitEarlier(request);
        try {
            return request.submit().join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }
}
