package io.zab.recipes.sim;

import io.zab.Codec;
import io.zab.NotAppliedException;
import io.zab.recipes.internal.format.Feature;
import io.zab.recipes.internal.format.Message;
import io.zab.recipes.internal.format.command.RetryCommand;
import io.zab.recipes.internal.node.console.DeadLetters;
import io.zab.recipes.internal.node.console.Purge;
import io.zab.recipes.internal.process.queue.PreparedOffer;
import io.zab.recipes.internal.process.queue.QueueHandle;
import io.zab.recipes.internal.process.queue.Traced;
import io.zab.recipes.queue.ConsumerOptions;
import io.zab.recipes.queue.DeadLetter;
import io.zab.recipes.queue.Delivery;
import io.zab.recipes.queue.OfferOptions;
import io.zab.recipes.queue.QueueConsumer;
import io.zab.recipes.queue.QueueOptions;
import io.zab.recipes.queue.WorkQueue;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/**
 * Offers numbers to a small queue, whose consumers are prompt, slow or forgetful. Most runs also use
 * delivery times, offer keys, cancellation, rescheduling, trace contexts, and handles with different options.
 */
final class QueueWorkload implements RecipeWorkload {
    static final String NAME = "queue";

    private static final QueueOptions SMALL =
            QueueOptions.defaults().maxMessages(16).maxAttempts(3).countCrashes(false);
    private static final QueueOptions OTHER_OPTIONS =
            SMALL.maxMessages(10).maxAttempts(2).maxKeys(3).countCrashes(true);
    private static final int KEYS = 4;
    private static final int QUICK_OFFERS = 80;

    private record Handled(long id, int priority, long token) {}

    private final RecipeRun run;
    /** Only a long backlog makes a consumer take and acknowledge in batches. */
    private final QueueOptions bounds;

    private final QueueChecks log;
    private final Set<Long> rejected = new TreeSet<>();
    private final Set<List<Long>> deliveries = new HashSet<>();
    private final Set<Long> acknowledged = new HashSet<>();
    private final boolean extended;
    private final Map<SimNode, QueueConsumer> draining = new LinkedHashMap<>();
    private final List<SimNode> quickNodes = new ArrayList<>();
    private long values;
    private int quickOffers;

    QueueWorkload(RecipeRun run) {
        this.run = run;
        this.extended = !run.oneIn(4);
        this.bounds = run.prefetches ? SMALL.maxMessages(160) : SMALL;
        this.log = new QueueChecks(run, bounds.maxMessages());
    }

    private WorkQueue<Long> queue(SimNode node) {
        return node.zab().queue(NAME, Codec.longs(), extended && run.oneIn(2) ? OTHER_OPTIONS : bounds);
    }

    @Override
    public void act(SimNode node) {
        if (run.prefetches && quickNodes.stream().noneMatch(SimNode::isOpen)) {
            startQuickConsumer(node);
            return;
        } else if (run.prefetches && !run.oneIn(5)) {
            return; // Any take that waits gets a message before a take ahead does.
        }
        switch (run.random.nextInt(extended ? 12 : 10)) {
            case 0 -> {
                if (extended && run.oneIn(4)) {
                    purge(node);
                } else if (extended && run.reference().state().has(Feature.MESSAGE_NOTES) && run.oneIn(2)) {
                    operate(node);
                } else {
                    clearDeadLetters(node);
                }
            }
            case 1, 2, 3 -> offer(node);
            case 4 -> {
                if (run.oneIn(2)) {
                    startConsumer(node);
                } else {
                    startQuickConsumer(node);
                }
            }
            case 10, 11 -> {
                if (run.oneIn(3)) {
                    changeByKey(node);
                }
                offerWithKey(node);
            }
            default -> take(node);
        }
    }

    private void offer(SimNode node) {
        long value = ++values;
        Duration delay = run.oneIn(3) ? Duration.ofNanos(run.upToLeases(2)) : Duration.ZERO;
        OfferOptions options = OfferOptions.defaults().priority(run.random.nextInt(3));
        Instant time = Instant.ofEpochMilli(run.wallClocks.trueMillis()).plus(delay);
        run.expect(
                node,
                submit(node, value, extended && run.oneIn(4) ? options.deliverAt(time) : options.delay(delay)),
                id -> {
                    run.check(log.wasOffered(id, value), "NoLostMessage", "value %d is not message %d", value, id);
                    if (extended && run.isLoaded() && run.oneIn(3)) {
                        node.after(run.random.nextLong(1 + 2 * delay.toNanos()), () -> cancel(node, id));
                    }
                },
                failure -> {
                    if (failure instanceof NotAppliedException) {
                        rejected.add(value);
                    }
                });
    }

    private CompletableFuture<Long> submit(SimNode node, long value, OfferOptions options) {
        if (!extended || run.oneIn(2)) {
            return queue(node).offer(value, options);
        }
        PreparedOffer offer = ((QueueHandle<Long>) queue(node)).prepareOffer(value, options);
        offer.setTrace(QueueChecks.traceOf(value));
        return offer.submit();
    }

    private void changeByKey(SimNode node) {
        String key = "key" + (-1 - run.random.nextInt(KEYS));
        Duration delay = run.oneIn(3) ? Duration.ZERO : Duration.ofNanos(run.upToLeases(2));
        Instant time = Instant.ofEpochMilli(run.wallClocks.trueMillis()).plus(delay);
        run.expect(
                node,
                switch (run.random.nextInt(3)) {
                    case 0 -> queue(node).cancelByKey(key);
                    case 1 -> queue(node).rescheduleByKey(key, delay);
                    default -> queue(node).rescheduleByKey(key, time);
                },
                _ -> {});
    }

    private void purge(SimNode node) {
        run.expect(
                node,
                Purge.of("messages", NAME, "")
                        .run(node.server(), run.reference().state().zxid()),
                _ -> {});
    }

    /** Retries the waiting messages now, and clears the dead letters in a batch. */
    private void operate(SimNode node) {
        for (var row : run.reference().node.parts().queues().messages()) {
            if (row.value().status() == Message.Status.DELAYED && run.oneIn(2)) {
                var retry = new RetryCommand.RetryNow(NAME, row.key());
                run.expect(node, node.server().process().submit(null, retry, done -> done), _ -> {});
            }
        }
        var letters = new DeadLetters(NAME, "", run.reference().state().zxid());
        run.expect(node, letters.clear(node.server(), run.isLoaded() && run.oneIn(2)), _ -> {});
    }

    private void cancel(SimNode node, long id) {
        run.expect(node, queue(node).cancel(id), _ -> {});
    }

    private void offerWithKey(SimNode node) {
        long value = -1 - run.random.nextInt(KEYS);
        OfferOptions options =
                OfferOptions.defaults().key("key" + value).keyRetention(Duration.ofNanos(run.upToLeases(3)));
        run.expect(
                node,
                submit(node, value, options),
                id -> run.check(log.wasOffered(id, value), "NoLostMessage", "value %d is not message %d", value, id));
    }

    /** A handler takes no simulated time, so the executor's delay stands in for long work. */
    private void startConsumer(SimNode node) {
        long lease = Math.max(Duration.ofMillis(100).toNanos(), run.upToLeases(2));
        ConsumerOptions options = ConsumerOptions.defaults()
                .lease(Duration.ofNanos(lease))
                .backoff(Duration.ofNanos(lease / 8), Duration.ofNanos(lease))
                .closeTimeout(Duration.ofNanos(run.upToLeases(1)))
                .executor(task -> node.after(run.upToLeases(2), task));
        QueueConsumer consumer = queue(node).consume(run.random.nextInt(1, 4), options, delivery -> {
            run.guarded(() -> checkDelivery(node, delivery));
            if (run.oneIn(2)) {
                log.onHandlerFailed(delivery.id(), delivery.token());
                if (run.oneIn(2)) {
                    throw new IOException("a simulated failure");
                }
                run.expect(node, delivery.nack(run.anyWait()), _ -> {});
            }
        });
        node.after(run.upToLeases(4), () -> run.expect(node, consumer.stop(), _ -> {}));
    }

    /** Its handler keeps the queue filled for a while, so that the consumer takes ahead. A few calls are slow, fail or kill the process. */
    private void startQuickConsumer(SimNode node) {
        Duration backoff = Duration.ofMillis(run.oneIn(2) ? 0 : run.random.nextInt(50));
        WorkQueue<Long> queue = node.zab().queue(NAME, Codec.longs(), bounds);
        ConsumerOptions options = ConsumerOptions.defaults()
                .lease(Duration.ofNanos(Math.max(Duration.ofMillis(100).toNanos(), run.upToLeases(4))))
                .backoff(backoff, backoff)
                .prefetch(run.oneIn(4) ? 1 + run.random.nextInt(4) : 128)
                .executor(task -> node.after(run.oneIn(60) ? run.upToLeases(0.5) : run.random.nextLong(50_000), task));
        List<Handled> handled = new ArrayList<>();
        int concurrency = run.oneIn(4) ? 2 : 1;
        QueueConsumer consumer = queue.consume(concurrency, options, delivery -> {
            run.guarded(() -> checkDelivery(node, delivery));
            if (concurrency == 1) {
                run.guarded(() -> checkOrder(delivery, handled));
            }
            if (run.isLoaded() && quickOffers > 0) {
                quickOffers--;
                offerNow(node, queue);
            }
            if (run.oneIn(150)) {
                run.kill(node);
            } else if (run.oneIn(40)) {
                log.onHandlerFailed(delivery.id(), delivery.token());
                throw new IOException("a simulated failure");
            }
        });
        quickOffers = run.prefetches ? QUICK_OFFERS / 8 : QUICK_OFFERS; // Each offer sends the held acknowledgements.
        for (int i = 0; i < bounds.maxMessages() / 2; i++) {
            offerNow(node, queue);
        }
        quickNodes.add(node);
        node.after(run.upToLeases(run.prefetches ? 1 : 4), () -> {
            quickNodes.remove(node);
            run.expect(node, consumer.stop(), _ -> {});
        });
    }

    private void offerNow(SimNode node, WorkQueue<Long> queue) {
        run.expect(node, queue.offer(++values, run.oneIn(8) ? 1 : 0, Duration.ZERO), _ -> {});
    }

    /** One handler may see a message before one that was leased earlier only if the queue's order says so. */
    private void checkOrder(Delivery<Long> delivery, List<Handled> earlier) {
        Handled next = new Handled(delivery.id(), log.priorityOf(delivery.id()), delivery.token());
        for (Handled last : earlier) {
            boolean ordered =
                    last.priority() > next.priority() || (last.priority() == next.priority() && last.id() < next.id());
            run.check(ordered || last.token() <= next.token(), "HandlerOrder", "%s came before %s", last, next);
        }
        earlier.add(next);
    }

    private void take(SimNode node) {
        long lease = run.upToLeases(3);
        CompletableFuture<Optional<Delivery<Long>>> take = queue(node).take(Duration.ofNanos(lease), run.anyWait());
        run.expect(node, take, taken -> taken.ifPresent(delivery -> consume(node, delivery, lease)));
        if (run.oneIn(6)) {
            node.after(run.upToLeases(0.5), () -> take.cancel(false));
        }
    }

    private void checkDelivery(SimNode node, Delivery<Long> delivery) {
        run.note(node.id(), "takes", delivery.toString());
        log.onHandedOver(delivery.id(), delivery.token(), delivery.attempt());
        String trace = ((Traced) delivery).trace();
        run.check(
                trace.isEmpty() || trace.equals(QueueChecks.traceOf(delivery.value())),
                "TraceFollowsMessage",
                "%s has the context %s",
                delivery,
                trace);
        run.check(
                log.wasOffered(delivery.id(), delivery.value()), "NoInventedMessage", "%s has a wrong value", delivery);
        run.check(
                deliveries.add(List.of(delivery.id(), delivery.token())),
                "OneConsumerPerToken",
                "%s was handed out twice",
                delivery);
    }

    private void consume(SimNode node, Delivery<Long> delivery, long lease) {
        checkDelivery(node, delivery);
        node.after(run.random.nextLong(run.oneIn(3) ? 3 * lease : 1 + lease / 8), () -> {
            switch (run.random.nextInt(8)) {
                case 0 -> run.note(node.id(), "forgets", delivery.toString());
                case 1 -> run.expect(node, delivery.nack(run.anyWait()), _ -> {});
                case 2 -> run.expect(node, delivery.extend(Duration.ofNanos(run.upToLeases(2))), _ -> {});
                case 3 -> {
                    acknowledge(node, delivery);
                    acknowledge(node, delivery);
                }
                default -> acknowledge(node, delivery);
            }
        });
    }

    private void acknowledge(SimNode node, Delivery<Long> delivery) {
        run.expect(node, delivery.ack(), removed -> {
            run.count(removed ? Activity.ACKS : Activity.STALE_ACKS);
            run.check(!removed || acknowledged.add(delivery.id()), "OneAck", "%s was acknowledged twice", delivery);
        });
    }

    private void clearDeadLetters(SimNode node) {
        run.expect(node, queue(node).deadLetters(0, bounds.maxMessages()), letters -> {
            for (DeadLetter<Long> letter : letters) {
                boolean redrive = run.isLoaded() && run.oneIn(2);
                run.expect(
                        node,
                        redrive ? queue(node).redrive(letter.id()) : queue(node).discard(letter.id()),
                        _ -> {});
            }
        });
    }

    @Override
    public void afterRecord(LogEntry entry) {
        log.afterRecord(entry);
    }

    /** Every remaining message must reach a consumer's handler or be a dead letter. */
    @Override
    public String settle() {
        int left = run.reference().node.parts().queues().messages().size();
        if (left == 0) {
            run.openNodes().stream()
                    .filter(draining::containsKey)
                    .forEach(node -> run.expect(node, draining.get(node).stop(), _ -> {}));
            draining.clear();
            return null;
        }
        for (SimNode node : run.openNodes()) {
            if (run.pendingAt(node) == 0) {
                clearDeadLetters(node);
            }
            draining.computeIfAbsent(node, this::drain);
        }
        return left + " messages remain";
    }

    private QueueConsumer drain(SimNode node) {
        ConsumerOptions options = ConsumerOptions.defaults().executor(task -> node.after(0, task));
        return queue(node).consume(2, options, delivery -> run.guarded(() -> checkDelivery(node, delivery)));
    }

    @Override
    public void checkHistory() {
        log.checkAllHandedOver();
        for (long value : rejected) {
            run.check(!log.wasOffered(value), "NotAppliedIsTrue", "the rejected value %d was queued", value);
        }
    }
}
