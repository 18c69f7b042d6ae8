package io.zab.http.internal.recipes;

import io.zab.Codec;
import io.zab.http.internal.http.Need;
import io.zab.http.internal.http.Response;
import io.zab.http.internal.json.Json;
import io.zab.http.internal.recipes.RecipeRoute.Action;
import io.zab.recipes.Coordination;
import io.zab.recipes.Limits;
import io.zab.recipes.internal.format.View;
import io.zab.recipes.internal.node.console.ActionNames;
import io.zab.recipes.internal.node.console.Operations;
import io.zab.recipes.internal.node.console.OperatorAction;
import io.zab.recipes.internal.node.console.Payload;
import io.zab.recipes.queue.Delivery;
import io.zab.recipes.queue.OfferOptions;
import io.zab.recipes.queue.QueueOptions;
import io.zab.recipes.queue.WorkQueue;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The routes under {@code /queues}. */
final class QueueRoutes {
    /** A delivery keeps its value in memory, so this allows 64 MiB. */
    private static final int RECEIPTS_MAX = 256;

    /** The JSON of a longer message, which can be seven times as large, is built when there is memory for it. */
    private static final int EAGER_BYTES_MAX = 4 * 1024;

    private static final long LEASE_DEFAULT_MILLIS = 30_000;
    private static final long LEASE_MAX_MILLIS = 3_600_000;

    /** A receipt outlives its lease by this much, because the cluster's timer may fire late. */
    private static final Duration RECEIPT_GRACE = Duration.ofSeconds(5);

    /** A delivery that a client may still acknowledge. It is created before the take, to reserve its place. */
    private static final class Receipt extends Handle {
        volatile @Nullable Delivery<byte[]> delivery;

        Receipt(String queue, Duration keep) {
            super(queue, keep);
        }

        @Override
        void expire() {
            // The cluster returns the message to the queue when its lease ends.
            delivery = null;
        }
    }

    private final Coordination zab;
    private final LongPolls polls;
    private final HandleTable<Receipt> receipts;

    QueueRoutes(int node, Coordination zab, LongPolls polls) {
        this.zab = zab;
        this.polls = polls;
        this.receipts = new HandleTable<>(node, "receipt", RECEIPTS_MAX);
    }

    List<RecipeRoute> routes() {
        return List.of(
                RecipeRoute.of("POST", "/queues/{name}", Need.WRITE, this::offer),
                RecipeRoute.of("GET", "/queues/{name}", Need.READ, this::stats),
                RecipeRoute.of("POST", "/queues/{name}/take", Need.READ_AND_WRITE, this::take),
                RecipeRoute.of(
                        "POST", "/queues/{name}/ack/{receipt}", Need.WRITE, call -> settle(call, Delivery::ack, null)),
                RecipeRoute.of("POST", "/queues/{name}/nack/{receipt}", Need.WRITE, this::nack),
                RecipeRoute.of("POST", "/queues/{name}/extend/{receipt}", Need.WRITE, this::extend),
                RecipeRoute.of("GET", "/queues/{name}/dead", Need.READ, this::deadLetters),
                RecipeRoute.of(
                        "POST",
                        "/queues/{name}/dead/{id}",
                        Need.WRITE,
                        call -> changeDeadLetter(call, OperatorAction.REDRIVE)),
                RecipeRoute.of(
                        "DELETE",
                        "/queues/{name}/dead/{id}",
                        Need.WRITE,
                        call -> changeDeadLetter(call, OperatorAction.DISCARD)));
    }

    void sweep() {
        receipts.sweep();
    }

    boolean isIdle() {
        return receipts.isEmpty();
    }

    private static String name(Call call) {
        return call.name(0, "queue name");
    }

    private WorkQueue<byte[]> queue(Call call) {
        return zab.queue(name(call), Codec.bytes(), QueueOptions.inherited());
    }

    private static Duration delay(Call call) {
        return call.millis("delay", 0, 0, Limits.DELAY.toMillis());
    }

    private static Duration lease(Call call) {
        return call.millis("lease", LEASE_DEFAULT_MILLIS, 1, LEASE_MAX_MILLIS);
    }

    private Action offer(Call call) {
        WorkQueue<byte[]> queue = queue(call);
        byte[] value = call.body();
        int priority = (int) call.number("priority", 0, Integer.MIN_VALUE, Integer.MAX_VALUE);
        OfferOptions options = OfferOptions.defaults().priority(priority).delay(delay(call));
        Instant at = call.instant("at");
        return () -> call.inTime(queue.offer(value, at == null ? options : options.deliverAt(at)))
                .thenApply(id -> Call.ok("id", Json.large(id)));
    }

    private Action stats(Call call) {
        WorkQueue<byte[]> queue = queue(call);
        return () -> call.inTime(queue.stats())
                .thenApply(stats -> Call.ok(
                        "ready", stats.ready(),
                        "delayed", stats.delayed(),
                        "leased", stats.leased(),
                        "dead", stats.dead(),
                        "bytes", stats.bytes()));
    }

    private Action take(Call call) {
        WorkQueue<byte[]> queue = queue(call);
        Duration lease = lease(call);
        Duration wait = call.millis("wait", 0, 0, LongPolls.WAIT_MAX_MILLIS);
        return () -> polls.start(() -> {
            Receipt receipt = new Receipt(name(call), wait.plus(call.timeout()).plus(RECEIPT_GRACE));
            String id = receipts.add(receipt);
            // A timeout on the take's own future withdraws the take.
            return queue.take(lease, wait)
                    .orTimeout(wait.toNanos() + call.leftNanos(), TimeUnit.NANOSECONDS)
                    .whenComplete((taken, failure) -> {
                        if (failure != null || taken.isEmpty()) {
                            receipt.end();
                        } else {
                            receipt.delivery = taken.get();
                            receipt.keepFor(lease.plus(RECEIPT_GRACE));
                        }
                    })
                    .thenApplyAsync(taken -> delivered(taken, id), call.threads());
        });
    }

    private static Response delivered(Optional<Delivery<byte[]>> taken, String receipt) {
        if (taken.isEmpty()) {
            return Call.ok("id", Json.large(null));
        }
        Delivery<byte[]> delivery = taken.get();
        byte[] value = delivery.value();
        Supplier<?> json = () -> Values.with(
                Json.object(
                        "id", Json.large(delivery.id()),
                        "attempt", delivery.attempt(),
                        "token", Json.large(delivery.token()),
                        "receipt", receipt),
                value);
        return value.length <= EAGER_BYTES_MAX ? Response.json(200, json.get()) : Response.deferredJson(json);
    }

    private Action nack(Call call) {
        Duration delay = delay(call);
        String cause = call.text("cause");
        return settle(call, delivery -> delivery.nack(delay, cause), null);
    }

    private Action extend(Call call) {
        Duration lease = lease(call);
        return settle(call, delivery -> delivery.extend(lease), lease);
    }

    /** Applies an operation to a delivery. {@code newLease} is null if the operation ends the delivery. */
    private Action settle(
            Call call, Function<Delivery<byte[]>, CompletableFuture<Boolean>> operation, @Nullable Duration newLease) {
        String id = call.name(1, "receipt");
        Receipt receipt = receipts.get(name(call), id);
        Delivery<byte[]> delivery = receipt.delivery;
        if (delivery == null) {
            throw receipts.gone(id);
        }
        return () -> call.inTime(operation.apply(delivery).thenApply(current -> {
            if (current && newLease != null) {
                receipt.keepFor(newLease.plus(RECEIPT_GRACE));
            } else {
                receipt.end();
            }
            if (!current) {
                throw receipts.gone(id);
            }
            return Call.ok("id", Json.large(delivery.id()));
        }));
    }

    private Action deadLetters(Call call) {
        String queue = name(call);
        long after = call.number("after", 0, 0, Long.MAX_VALUE);
        int max = (int) call.number("max", Values.PAGE_ENTRIES_MAX, 1, Values.PAGE_ENTRIES_MAX);
        return () -> call.read(zab, state -> deadLetterPage(state.deadLetters(queue, after, max + 1), max));
    }

    private static Response deadLetterPage(List<View.Dead> found, int max) {
        Values.Page<View.Dead> page =
                Values.page(found.iterator(), max, dead -> dead.message().value().length);
        return JsonList.of(
                Json.object("messages", List.of(), "more", page.more()),
                page.elements(),
                dead -> dead.message().value().length + dead.cause().length(),
                dead -> Values.with(
                        Json.object(
                                "id", Json.large(dead.id()),
                                "attempts", dead.message().attempts(),
                                "crashes", dead.crashes(),
                                "cause", dead.cause()),
                        Payload.content(dead.message().value())));
    }

    private Action changeDeadLetter(Call call, OperatorAction action) {
        String name = name(call);
        long id = call.id(1);
        call.intends(ActionNames.of(action, name, id));
        return () -> call.inTime(call.operations(zab).perform(action, name, id, Operations.ABSENT, null))
                .thenApply(_ -> Call.ok("id", Json.large(id)));
    }
}
