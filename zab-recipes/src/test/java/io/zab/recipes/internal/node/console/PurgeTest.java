package io.zab.recipes.internal.node.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.zab.Codec;
import io.zab.recipes.internal.ScriptedCluster;
import io.zab.recipes.internal.format.Category;
import io.zab.recipes.internal.format.Refusal;
import io.zab.recipes.internal.format.command.DeleteBatch;
import io.zab.recipes.internal.node.RecipeNode;
import io.zab.recipes.internal.process.Engine;
import io.zab.recipes.internal.state.queue.MessageTables;
import io.zab.recipes.queue.Delivery;
import io.zab.recipes.queue.OfferOptions;
import io.zab.recipes.queue.QueueOptions;
import io.zab.recipes.queue.WorkQueue;
import io.zab.recipes.work.WorkOptions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PurgeTest {
    private final ScriptedCluster cluster = new ScriptedCluster();
    private final Engine zab = cluster.zab(2);
    private final WorkQueue<String> mails =
            zab.queue("mails", Codec.strings(), QueueOptions.defaults().maxAttempts(1));

    private long purge(String kind, String name, String prefix) {
        return cluster.await(Purge.of(kind, name, prefix).run(RecipeNode.of(zab), Long.MAX_VALUE));
    }

    private Delivery<String> take() {
        return cluster.await(mails.take(Duration.ofHours(1), Duration.ofSeconds(5)))
                .orElseThrow();
    }

    private Object delete(Category category, String name, long id) {
        var command = new DeleteBatch(category, List.of(new DeleteBatch.Target(name, id)));
        return cluster.await(zab.process().submit(null, command, count -> count));
    }

    @Test
    void purgeOfAQueueKeepsLeasedAndNewerMessagesAndOtherQueues() {
        Stream.of("dead", "leased", "ready").forEach(value -> cluster.await(mails.offer(value)));
        cluster.await(mails.offer("delayed", OfferOptions.defaults().delay(Duration.ofDays(1))));
        cluster.await(
                zab.queue("mails2", Codec.strings(), QueueOptions.defaults()).offer("other"));
        cluster.await(take().nack(Duration.ZERO));
        Delivery<String> leased = take();
        Purge purge = Purge.of("messages", "mails", "");
        Map<String, Object> preview = purge.preview(RecipeNode.of(zab));
        cluster.await(mails.offer("newer"));

        assertThat(preview).containsEntry("count", 3L).containsEntry("inUse", 1L);
        assertThat(cluster.await(purge.run(RecipeNode.of(zab), (Long) preview.get("seen"))))
                .isEqualTo(3);
        assertThat(delete(Category.MESSAGES, "mails", leased.id())).isEqualTo(0L);
        assertThat(cluster.await(leased.ack())).isTrue();
        assertThat(take().value()).isEqualTo("newer");
    }

    @Test
    void purgeKeepsAKeyThatWasWrittenAfterItWasListed() {
        cluster.await(zab.config().put("key", new byte[1]));
        long listed = cluster.await(zab.config().get("key")).orElseThrow().revision();
        cluster.await(zab.config().put("key", new byte[2]));

        assertThat(delete(Category.SETTINGS, "key", listed)).isEqualTo(0L);
    }

    @Test
    void purgeKeepsEphemeralKeysAndLockMarkers() {
        cluster.await(zab.config().register(".member", new byte[1]).registered());
        cluster.await(zab.config().put(Operations.LOCK_MARKERS + "a", new byte[1]));

        assertThat(purge("settings", "", ".")).isZero();
    }

    @Test
    void purgeOfANamespaceKeepsItsShedLockLocks() {
        cluster.await(zab.config().put("shop:shedlock/locks/billing", new byte[1]));
        cluster.await(zab.config().put("shop:mode", new byte[1]));

        assertThat(purge("settings", "", "shop:")).isEqualTo(1);
        assertThat(cluster.await(zab.config().get("shop:shedlock/locks/billing")))
                .isPresent();
    }

    @Test
    void purgesOfEveryKindFreeAllMemory() {
        long empty = cluster.usedBytes();
        cluster.await(mails.offer("a", OfferOptions.defaults().key("k")));
        cluster.await(zab.config().put("mode", new byte[1]));
        cluster.await(zab.counter("misses").addAndGet(1));
        cluster.await(zab.latch("migrated", 2).countDown("a"));
        cluster.await(zab.workGroup("maps", WorkOptions.defaults()).put("a", 1));

        assertThat(purge("offer-keys", "", "m")).as("while its message waits").isZero();
        Purge.CATEGORIES.forEach(kind ->
                assertThat(purge(kind.label(), "", "m")).as(kind.label()).isEqualTo(1));
        assertThat(cluster.usedBytes()).isEqualTo(empty);
        assertThat(MessageTables.of(RecipeNode.of(zab).parts().queues()).offerTimes())
                .isEmpty();
    }

    @Test
    void generatedNamesAreGroupedAndPurgedInBatches() {
        IntStream.range(0, 1_100)
                .forEach(i -> cluster.await(zab.counter("shop:visits/" + i).addAndGet(1)));
        cluster.await(zab.counter("shop:version").addAndGet(1));
        int records = cluster.logSize();

        assertThat(Usage.under(RecipeNode.of(zab), ""))
                .extracting(Usage::name, Usage::isPrefix, Usage::entries)
                .containsExactly(tuple("shop:version", false, 1L), tuple("shop:visits/", true, 1_100L));
        assertThat(Usage.under(RecipeNode.of(zab), "shop:visits/")).hasSize(10);
        assertThat(purge("counters", "", "shop:visits/")).isEqualTo(1_100);
        assertThat(cluster.logSize() - records).isEqualTo(2);
        assertThat(cluster.await(zab.counter("shop:version").get())).isEqualTo(1);
    }

    @Test
    void refusalNamesTheLargestUserThatItsCallerMaySee() {
        cluster.await(zab.config().put("shopping:secret", new byte[9_000]));
        cluster.await(zab.counter("shop:visits").addAndGet(1));
        LargestUser largest = new LargestUser(RecipeNode.of(zab));
        Refusal full = new Refusal(Refusal.Cause.MEMORY, "full");

        assertThat(largest.explain(full, "").message()).contains("shopping:secret", "settings");
        assertThat(largest.explain(full, "shop").message())
                .contains("shop:visits", "counters")
                .doesNotContain("secret");
        assertThat(largest.explain(full, "empty")).isEqualTo(full);
        assertThat(LargestUser.omit(largest.explain(full, "").message())).isEqualTo("full");
    }
}
