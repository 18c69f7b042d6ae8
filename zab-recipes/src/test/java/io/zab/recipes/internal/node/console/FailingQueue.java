package io.zab.recipes.internal.node.console;

import io.zab.Codec;
import io.zab.recipes.internal.ScriptedCluster;
import io.zab.recipes.internal.format.command.AttemptCommand;
import io.zab.recipes.internal.format.command.FailWithFrames;
import io.zab.recipes.internal.format.command.QueueCommand;
import io.zab.recipes.internal.node.RecipeNode;
import io.zab.recipes.queue.Delivery;
import io.zab.recipes.queue.QueueOptions;
import io.zab.recipes.queue.QueueStats;
import io.zab.recipes.queue.WorkQueue;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** The queue {@code mails} on node 2, with a consumer that fails and an operator. */
final class FailingQueue {
    static final String FRAME = "shop.Mailer.send(Mailer.java:7)";
    static final Duration HOUR = Duration.ofHours(1);

    final ScriptedCluster cluster;
    final RecipeNode node;
    final WorkQueue<String> mails;

    FailingQueue(ScriptedCluster cluster, int maxAttempts) {
        this.cluster = cluster;
        node = cluster.node(2).recipes;
        mails = with(QueueOptions.defaults().maxAttempts(maxAttempts).countCrashes(false));
    }

    WorkQueue<String> with(QueueOptions options) {
        return node.engine().queue("mails", Codec.strings(), options);
    }

    long offer() {
        return cluster.await(mails.offer("hello"));
    }

    Delivery<String> take() {
        return cluster.await(mails.take(HOUR, Duration.ZERO)).orElseThrow();
    }

    void fail(Delivery<String> delivery, Duration delay, String cause) {
        var nack = new QueueCommand.Nack(delivery.id(), delivery.token(), delay.toNanos());
        var command = new FailWithFrames(new AttemptCommand.Fail(nack, cause), List.of(FRAME));
        cluster.await(node.process().submit(null, command, done -> done));
    }

    long offerAndFail(Duration delay, String cause) {
        long id = offer();
        fail(take(), delay, cause);
        return id;
    }

    QueueStats stats() {
        return cluster.await(mails.stats());
    }

    Map<String, Object> page(String list, String filter) {
        return cluster.await(new Listings(node, true)
                .page(list, new Listings.Query("mails", filter, "", Listings.PAGE_MAX, 0), Runnable::run));
    }

    @SuppressWarnings("unchecked")
    List<Map<String, Object>> rows(String list) {
        return (List<Map<String, Object>>) page(list, "").get("entries");
    }

    long seen() {
        return (Long) page("dead", "").get("seen");
    }

    CompletableFuture<?> perform(OperatorAction action, long seen) {
        return new Operations(node, "test").perform(action, "mails", seen, Operations.ABSENT, null);
    }
}
