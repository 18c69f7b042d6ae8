package io.zab.recipes.internal.process.queue;

import io.zab.concurrent.ZabFuture;
import io.zab.recipes.internal.format.Checks;
import io.zab.recipes.internal.format.ClaimId;
import io.zab.recipes.internal.format.Message;
import io.zab.recipes.internal.format.Refusal;
import io.zab.recipes.internal.format.command.QueueCommand;
import io.zab.recipes.internal.format.command.Records;
import io.zab.recipes.internal.process.Lease;
import io.zab.recipes.queue.Delivery;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A decoded message with the token of its lease. Any thread. */
class Leased<T> implements Delivery<T>, Traced {
    private final QueueRequests queue;
    private final Lease session;
    private final long id;
    private final int attempt;
    private final long token;
    private final ClaimId take;
    private final T value;

    Leased(QueueRequests queue, Lease session, long id, Message message, T value) {
        this.queue = queue;
        this.session = session;
        this.id = id;
        this.attempt = message.attempts();
        this.token = message.token();
        this.take = message.taker();
        this.value = value;
    }

    @Override
    public T value() {
        return value;
    }

    @Override
    public long id() {
        return id;
    }

    @Override
    public int attempt() {
        return attempt;
    }

    @Override
    public long token() {
        return token;
    }

    @Override
    public String trace() {
        return queue.process.views().queues().traceOf(take, id);
    }

    @Override
    public boolean isValid() {
        return session.isValid() && queue.process.callLocked(() -> queue.isLeased(take));
    }

    @Override
    public CompletableFuture<Boolean> ack() {
        return submit(null, new QueueCommand.Ack(id, token));
    }

    @Override
    public CompletableFuture<Boolean> nack(Duration delay) {
        return nack(delay, "");
    }

    @Override
    public CompletableFuture<Boolean> nack(Duration delay, String cause) {
        long nanos = Checks.nanos(delay);
        Refusal refusal = Checks.delay("delay", nanos);
        if (refusal != null) {
            return ZabFuture.failed(refusal.toException());
        }
        return submit(queue.nack(id, token, nanos, cause));
    }

    @Override
    public CompletableFuture<Boolean> extend(Duration lease) {
        long nanos = Checks.nanos(lease);
        return submit(Checks.lease(nanos), new QueueCommand.Extend(id, token, nanos));
    }

    private CompletableFuture<Boolean> submit(@Nullable Refusal refusal, QueueCommand command) {
        return refusal != null ? ZabFuture.failed(refusal.toException()) : submit(Records.encode(command));
    }

    private CompletableFuture<Boolean> submit(byte[] record) {
        return queue.process.operation(
                completion -> queue.process.proposeWithPriority(record, completion), Boolean.class::cast);
    }

    @Override
    public String toString() {
        return "Delivery[id=" + id + ", attempt=" + attempt + "]";
    }
}
