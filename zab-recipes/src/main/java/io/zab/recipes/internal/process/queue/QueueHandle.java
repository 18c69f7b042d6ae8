package io.zab.recipes.internal.process.queue;

import static io.zab.recipes.internal.process.RecipeLog.LOG;

import io.zab.Codec;
import io.zab.NotAppliedException;
import io.zab.concurrent.ZabFuture;
import io.zab.recipes.LimitExceededException;
import io.zab.recipes.Limits;
import io.zab.recipes.internal.format.Checks;
import io.zab.recipes.internal.format.ClaimId;
import io.zab.recipes.internal.format.FailureText;
import io.zab.recipes.internal.format.Kind;
import io.zab.recipes.internal.format.Message;
import io.zab.recipes.internal.format.Query;
import io.zab.recipes.internal.format.Refusal;
import io.zab.recipes.internal.format.View;
import io.zab.recipes.internal.format.command.KeyChange;
import io.zab.recipes.internal.format.command.OwnBoundsCommand;
import io.zab.recipes.internal.format.command.QueueCommand;
import io.zab.recipes.internal.process.Lease;
import io.zab.recipes.internal.process.Outbox;
import io.zab.recipes.internal.process.RecipeProcess;
import io.zab.recipes.internal.process.Scope;
import io.zab.recipes.internal.process.Wait;
import io.zab.recipes.queue.ConsumerOptions;
import io.zab.recipes.queue.DeadLetter;
import io.zab.recipes.queue.Delivery;
import io.zab.recipes.queue.MessageHandler;
import io.zab.recipes.queue.OfferOptions;
import io.zab.recipes.queue.QueueConsumer;
import io.zab.recipes.queue.QueueOptions;
import io.zab.recipes.queue.QueueStats;
import io.zab.recipes.queue.WorkQueue;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One queue with its codec and options. Any thread. */
public final class QueueHandle<T> implements WorkQueue<T> {
    /**
     * The redelivery delay of an undecodable message. It gives a consumer with a newer codec time to take the message
     * before its attempts are used up.
     */
    static final Duration UNDECODABLE_DELAY = Duration.ofSeconds(1);

    static final String UNDECODABLE = "Cannot decode it: ";
    private static final Instant TIME_END = Instant.parse("+10000-01-01T00:00:00Z");

    private final RecipeProcess process;
    private final Consumers consumers;
    private final Scope scope;
    private final String name;
    private final Codec<T> codec;
    private final QueueRequests requests;
    private final int maxKeys;

    public QueueHandle(
            RecipeProcess process,
            Consumers consumers,
            Scope scope,
            String name,
            Codec<T> codec,
            QueueOptions options) {
        Checks.require(Checks.name("name", name));
        this.process = process;
        this.consumers = consumers;
        this.scope = scope;
        this.name = name;
        this.codec = Objects.requireNonNull(codec, "codec");
        this.requests = new QueueRequests(process, name, options);
        this.maxKeys = options.maxKeys();
    }

    @Override
    public CompletableFuture<Long> offer(T value) {
        return offer(value, 0, Duration.ZERO);
    }

    @Override
    public CompletableFuture<Long> offer(T value, int priority, Duration delay) {
        return offer(value, OfferOptions.defaults().priority(priority).delay(delay));
    }

    @Override
    public CompletableFuture<Long> offer(T value, OfferOptions options) {
        return unlessInvalid(() -> prepareOffer(value, options).submit());
    }

    private static <R> CompletableFuture<R> unlessInvalid(Supplier<CompletableFuture<R>> call) {
        try {
            return call.get();
        } catch (NotAppliedException | IllegalArgumentException invalid) {
            return ZabFuture.failed(invalid);
        }
    }

    /** Encodes an offer, and throws if it is invalid. */
    public PreparedOffer prepareOffer(T value, OfferOptions options) {
        Objects.requireNonNull(value, "value");
        requireOutsideApply();
        long delayNanos = Checks.nanos(options.delay());
        byte[] bytes;
        try {
            bytes = Checks.encode(codec, value);
        } catch (LimitExceededException e) {
            throw e;
        } catch (IOException | RuntimeException e) {
            throw (NotAppliedException) new NotAppliedException(
                            "Not applied: the codec of " + Kind.QUEUE.named(name) + " cannot encode the message: " + e)
                    .initCause(e);
        }
        Instant time = options.deliverAt().orElse(null);
        Refusal refusal =
                Checks.first(Checks.value(bytes), Checks.delay("delay", delayNanos), checkTime(time, options.delay()));
        if (refusal != null) {
            throw refusal.toException();
        }
        QueueCommand.Offer offer = requests.offerCommand(options.priority(), delayNanos, bytes);
        String key = options.key().orElse(null);
        Long millis = time == null ? null : toMillis(time);
        if (key == null) {
            return new PreparedOffer(requests, offer, null, millis);
        }
        long retentionNanos = Checks.nanos(options.keyRetention());
        Refusal badKey = OwnBoundsCommand.checkKey(key, retentionNanos);
        if (badKey != null) {
            throw badKey.toException();
        }
        return new PreparedOffer(requests, offer, new PreparedOffer.Key(key, retentionNanos, maxKeys), millis);
    }

    private static @Nullable Refusal checkTime(@Nullable Instant time, Duration delay) {
        if (time != null && !delay.isZero()) {
            return Refusal.invalid(
                    "the offer has the delay " + delay + " and the delivery time " + time + ". Set only one of them");
        }
        return time == null || time.isBefore(TIME_END)
                ? null
                : Refusal.invalid("the delivery time is " + time + ". Use a time before the year 10000");
    }

    /** Rounds up, so that the message is not early. */
    private static long toMillis(Instant time) {
        return time.isBefore(Instant.EPOCH) ? 0 : time.plusNanos(999_999).toEpochMilli();
    }

    @Override
    public CompletableFuture<Boolean> cancel(long id) {
        consumers.beforeRequestForReadyMessage(name);
        return process.submit(null, new OwnBoundsCommand.Cancel(name, id), Boolean.class::cast);
    }

    @Override
    public CompletableFuture<Boolean> cancelByKey(String key) {
        return unlessInvalid(() -> prepareCancel(key).submit());
    }

    @Override
    public CompletableFuture<Boolean> rescheduleByKey(String key, Duration delay) {
        return unlessInvalid(() -> prepareReschedule(key, delay).submit());
    }

    @Override
    public CompletableFuture<Boolean> rescheduleByKey(String key, Instant time) {
        return unlessInvalid(() -> prepareReschedule(key, time).submit());
    }

    public PreparedChange prepareCancel(String key) {
        return prepare(new KeyChange.Cancel(name, key));
    }

    public PreparedChange prepareReschedule(String key, Duration delay) {
        long nanos = Checks.nanos(delay);
        Checks.require(Checks.delay("delay", nanos));
        return prepare(new KeyChange.Delay(name, key, nanos));
    }

    public PreparedChange prepareReschedule(String key, Instant time) {
        Checks.require(checkTime(Objects.requireNonNull(time, "time"), Duration.ZERO));
        return prepare(new KeyChange.DeliverAt(name, key, toMillis(time)));
    }

    /** Another thread may submit a prepared request, as after a Spring transaction. */
    private void requireOutsideApply() {
        NotAppliedException refusal = process.host().refuseInApply();
        if (refusal != null) {
            throw refusal;
        }
    }

    private PreparedChange prepare(KeyChange change) {
        requireOutsideApply();
        Checks.require(Checks.name("key", Objects.requireNonNull(change.key(), "key")));
        consumers.beforeRequestForReadyMessage(name);
        return new PreparedChange(requests, change);
    }

    @Override
    public QueueConsumer consume(int concurrency, ConsumerOptions options, MessageHandler<T> handler) {
        return new ConsumerLoop<>(consumers, scope, requests, codec, concurrency, options, handler).start();
    }

    @Override
    public CompletableFuture<Optional<Delivery<T>>> take(Duration lease, Duration wait) {
        consumers.beforeRequestForReadyMessage(name);
        Take take = new Take(Checks.nanos(lease), Checks.nanos(wait));
        Refusal refusal = Checks.lease(take.leaseNanos);
        return refusal != null ? ZabFuture.failed(refusal.toException()) : take.start();
    }

    @Override
    public CompletableFuture<List<DeadLetter<T>>> deadLetters(long afterId, int max) {
        Refusal refusal = Checks.range("max", max, 1, Limits.PAGE_ENTRIES);
        if (refusal != null) {
            return ZabFuture.failed(refusal.toException());
        }
        return process.query(
                new Query.DeadLetters(name, afterId, max),
                answer -> answer.all(View.Dead.class)
                        .<DeadLetter<T>>map(Dead::new)
                        .toList());
    }

    @Override
    public CompletableFuture<Boolean> redrive(long id) {
        return submit(new QueueCommand.Redrive(name, id));
    }

    @Override
    public CompletableFuture<Boolean> discard(long id) {
        return submit(new QueueCommand.Discard(name, id));
    }

    @Override
    public CompletableFuture<QueueStats> stats() {
        return process.query(
                new Query.Statistics(name),
                answer -> answer.first(View.Statistics.class).orElseThrow().stats());
    }

    private CompletableFuture<Boolean> submit(QueueCommand command) {
        return process.submit(null, command, Boolean.class::cast);
    }

    private final class Take extends Wait<Optional<Delivery<T>>> {
        private final long leaseNanos;

        Take(long leaseNanos, long waitNanos) {
            super(QueueHandle.this.process, QueueHandle.this.name, waitNanos);
            this.leaseNanos = leaseNanos;
        }

        @Override
        protected byte[] command(ClaimId claim) {
            return requests.take(claim, leaseNanos, queues(), false);
        }

        @Override
        protected void check() {
            ClaimId claim = claimId();
            if (process.views().claim(claim) instanceof View.Taken taken && decide()) {
                long id = taken.id();
                Message message = taken.message();
                Lease lease = lease();
                // From here on the message's token, not this process, tracks the delivery.
                process.claims().forget(this);
                Runnable grant = () -> handOver(claim, lease, id, message);
                if (requests.rejectIfExhausted(taken)) {
                    continueWaiting();
                } else if (taken.limited() || requests.isDoubtful(timeBefore(taken.token()), leaseNanos)) {
                    Consumer<Boolean> onRecorded = begun -> {
                        if (begun) {
                            deliverGrant(grant);
                        } else {
                            onNotBegun(claim, lease);
                        }
                    };
                    Consumer<Boolean> inTime = withinTimeout(onRecorded, () -> giveBack(claim));
                    if (taken.limited()) {
                        requests.begin(id, message, leaseNanos, inTime);
                    } else {
                        requests.confirm(id, message, leaseNanos, inTime);
                    }
                } else {
                    deliverGrant(grant);
                }
            }
        }

        private void onNotBegun(ClaimId claim, Lease lease) {
            giveBack(claim);
            if (lease.isValid()) {
                continueWaiting();
            } else {
                future.decide(() -> future.completeExceptionally(lostBeforeDelivery()));
            }
        }

        private void handOver(ClaimId claim, Lease lease, long id, Message message) {
            if (future.isDone()) {
                giveBack(claim);
                return;
            }
            T value;
            try {
                // A codec may keep the array, and the consumer may then change it.
                value = codec.decode(message.value().clone());
            } catch (Throwable t) {
                LOG.warn(
                        "Cannot decode message {} of {} in attempt {}; it is returned to the queue",
                        id,
                        Kind.QUEUE.named(name),
                        message.attempts(),
                        t);
                byte[] nack = requests.nack(
                        id, message.token(), UNDECODABLE_DELAY.toNanos(), UNDECODABLE + FailureText.of(t));
                process.runLocked(() -> process.outbox().send(nack, Outbox.Waiter.NONE));
                continueWaiting();
                return;
            }
            if (lease.isValid()) {
                offerGrant(
                        Optional.of(new Leased<>(requests, lease, id, message, value)),
                        () -> giveBack(claim),
                        () -> handOver(claim, lease, id, message));
            } else {
                future.completeExceptionally(lostBeforeDelivery());
                giveBack(claim);
            }
        }

        /** If the lease expired meanwhile, the message would lose an attempt. */
        @Override
        protected long keepGrantNanosMax() {
            return leaseNanos / 2;
        }

        private void giveBack(ClaimId claim) {
            process.runLocked(() -> process.claims().withdraw(claim, Outbox.Waiter.NONE));
        }

        @Override
        protected Optional<Delivery<T>> timedOut() {
            return Optional.empty();
        }
    }

    private final class Dead implements DeadLetter<T> {
        private final long id;
        private final Message message;
        private final int crashes;
        private final String cause;

        Dead(View.Dead dead) {
            this.id = dead.id();
            this.message = dead.message();
            this.crashes = dead.crashes();
            this.cause = dead.cause();
        }

        @Override
        public long id() {
            return id;
        }

        @Override
        public int attempts() {
            return message.attempts();
        }

        @Override
        public int crashes() {
            return crashes;
        }

        @Override
        public String cause() {
            return cause;
        }

        @Override
        public T value() {
            try {
                return codec.decode(bytes());
            } catch (IOException | RuntimeException e) {
                throw new UncheckedIOException(
                        "Cannot decode dead letter " + id + " of " + Kind.QUEUE.named(name) + ": " + e
                                + ". Use bytes() instead",
                        e instanceof IOException io ? io : new IOException(e));
            }
        }

        @Override
        public byte[] bytes() {
            return message.value().clone();
        }

        @Override
        public String toString() {
            return "DeadLetter[id=" + id + ", attempts=" + attempts() + ", cause=" + cause + "]";
        }
    }
}
