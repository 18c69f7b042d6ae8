package io.zab.recipes.sim;

import io.zab.Codec;
import io.zab.NotAppliedException;
import io.zab.recipes.queue.DeadLetter;
import io.zab.recipes.queue.Delivery;
import io.zab.recipes.queue.QueueOptions;
import io.zab.recipes.queue.WorkQueue;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/** Offers unique numbers to a small queue, whose consumers are prompt, slow or forgetful. */
final class QueueWorkload implements RecipeWorkload {
    private static final QueueOptions OPTIONS =
            QueueOptions.defaults().maxMessages(16).maxAttempts(3);

    private final RecipeRun run;
    private final QueueChecks log;
    private final Set<Long> rejected = new TreeSet<>();
    private final Set<List<Long>> deliveries = new HashSet<>();
    private final Set<Long> acknowledged = new HashSet<>();
    private long values;

    QueueWorkload(RecipeRun run) {
        this.run = run;
        this.log = new QueueChecks(run, OPTIONS.maxMessages());
    }

    private static WorkQueue<Long> queue(SimNode node) {
        return node.zab().queue("queue", Codec.longs(), OPTIONS);
    }

    @Override
    public void act(SimNode node) {
        switch (run.random.nextInt(9)) {
            case 0 -> clearDeadLetters(node);
            case 1, 2, 3 -> offer(node);
            default -> take(node);
        }
    }

    private void offer(SimNode node) {
        long value = ++values;
        Duration delay = run.oneIn(3) ? Duration.ofNanos(run.upToLeases(2)) : Duration.ZERO;
        run.expect(
                node,
                queue(node).offer(value, run.random.nextInt(3), delay),
                id -> run.check(log.wasOffered(id, value), "NoLostMessage", "value %d is not message %d", value, id),
                failure -> {
                    if (failure instanceof NotAppliedException) {
                        rejected.add(value);
                    }
                });
    }

    private void take(SimNode node) {
        long lease = run.upToLeases(3);
        CompletableFuture<Optional<Delivery<Long>>> take = queue(node).take(Duration.ofNanos(lease), run.anyWait());
        run.expect(node, take, taken -> taken.ifPresent(delivery -> consume(node, delivery, lease)));
        if (run.oneIn(6)) {
            node.after(run.upToLeases(0.5), () -> take.cancel(false));
        }
    }

    private void consume(SimNode node, Delivery<Long> delivery, long lease) {
        run.note(node.id(), "takes", delivery.toString());
        run.check(
                log.wasOffered(delivery.id(), delivery.value()), "NoInventedMessage", "%s has a wrong value", delivery);
        run.check(
                deliveries.add(List.of(delivery.id(), delivery.token())),
                "OneConsumerPerToken",
                "%s was handed out twice",
                delivery);
        node.after(run.random.nextLong(run.oneIn(3) ? 3 * lease : 1 + lease / 8), () -> {
            switch (run.random.nextInt(8)) {
                case 0 -> run.note(node.id(), "forgets", delivery.toString());
                case 1 -> run.expect(node, delivery.nack(run.anyWait()), returned -> {});
                case 2 -> run.expect(node, delivery.extend(Duration.ofNanos(run.upToLeases(2))), extended -> {});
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
        run.expect(node, queue(node).deadLetters(0, OPTIONS.maxMessages()), letters -> {
            for (DeadLetter<Long> letter : letters) {
                boolean redrive = run.isLoaded() && run.oneIn(2);
                run.expect(
                        node,
                        redrive ? queue(node).redrive(letter.id()) : queue(node).discard(letter.id()),
                        done -> {});
            }
        });
    }

    @Override
    public void afterRecord(LogEntry entry) {
        log.afterRecord(entry);
    }

    /** Every remaining message must reach a consumer or be a dead letter. */
    @Override
    public String settle() {
        int left = run.reference().engine.queueState().messages().size();
        if (left == 0) {
            return null;
        }
        for (SimNode node : run.openNodes()) {
            if (run.pendingAt(node) == 0) {
                clearDeadLetters(node);
                for (int i = 0; i < left; i++) {
                    run.expect(
                            node,
                            queue(node).take(Duration.ofNanos(2 * run.leaseNanos()), Duration.ZERO),
                            taken -> taken.ifPresent(delivery -> acknowledge(node, delivery)));
                }
            }
        }
        return left + " messages remain";
    }

    @Override
    public void checkHistory() {
        for (long value : rejected) {
            run.check(!log.wasOffered(value), "NotAppliedIsTrue", "the rejected value %d was queued", value);
        }
    }
}
