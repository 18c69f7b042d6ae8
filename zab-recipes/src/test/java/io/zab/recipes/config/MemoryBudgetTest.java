package io.zab.recipes.config;

import static io.zab.recipes.config.Values.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Codec;
import io.zab.recipes.LimitExceededException;
import io.zab.recipes.Limits;
import io.zab.recipes.internal.ScriptedCluster;
import io.zab.recipes.queue.Delivery;
import io.zab.recipes.queue.QueueOptions;
import io.zab.recipes.queue.WorkQueue;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The memory budget that the configuration store shares with the queues. */
class MemoryBudgetTest {
    private static final Duration HOUR = Duration.ofHours(1);

    private final ScriptedCluster cluster = new ScriptedCluster();
    private final ConfigStore store = cluster.zab(1).config();
    private int keys;

    private WorkQueue<String> queue(String name) {
        return cluster.zab(1).queue(name, Codec.strings(), QueueOptions.defaults());
    }

    private boolean fits(CompletableFuture<?> write) {
        cluster.advanceUntil(write);
        if (write.isCompletedExceptionally()) {
            assertThatThrownBy(write::join)
                    .cause()
                    .isInstanceOf(LimitExceededException.class)
                    .hasMessageContaining("268435456");
        }
        return !write.isCompletedExceptionally();
    }

    /** A rollback shares its value with the original, so this needs a tenth of the heap that it is charged for. */
    private void fill() {
        cluster.node(2).connected = false;
        cluster.node(3).connected = false;
        for (int size = Limits.VALUE_BYTES; size > 0; ) {
            String key = "fill/" + keys++;
            CompletableFuture<Long> put = store.put(key, new byte[size]);
            if (fits(put)) {
                for (int i = 1; i < Limits.KEY_VERSIONS; i++) {
                    fits(store.rollback(
                            key,
                            put.join(),
                            store.getLocal(key).join().orElseThrow().revision()));
                }
            } else {
                size /= 2;
            }
        }
        assertThat(cluster.usedBytes()).isBetween(Limits.TOTAL_BYTES - 500, Limits.TOTAL_BYTES);
    }

    @Test
    void fullStoreRefusesGrowthAndADeletionFreesMemoryAtOnce() {
        fill();
        long used = cluster.usedBytes();

        assertThat(fits(store.txn().put("a", new byte[1000]).delete("absent").commit()))
                .isFalse();
        assertThat(fits(store.register("a", new byte[1000]).registered())).isFalse();
        assertThat(fits(queue("jobs").offer("job"))).isFalse();
        assertThat(cluster.await(store.get("a"))).isEmpty();
        assertThat(cluster.usedBytes()).as("only a session was added").isLessThan(used + 500);
        assertThat(fits(store.put("fill/0", new byte[Limits.VALUE_BYTES])))
                .as("it replaces a version")
                .isTrue();

        assertThat(cluster.await(store.delete("fill/0"))).isTrue();

        assertThat(fits(store.put("a", new byte[Limits.VALUE_BYTES]))).isTrue();
    }

    @Test
    void queuesDrainWhileTheBudgetIsExhausted() {
        cluster.await(queue("jobs").offer("ready"));
        cluster.await(queue("jobs").offer("delayed", 0, Duration.ofSeconds(2)));
        fill();

        Delivery<String> ready = cluster.await(queue("jobs").take(HOUR, HOUR)).orElseThrow();
        assertThat(cluster.await(queue("empty").take(HOUR, Duration.ZERO))).isEmpty();
        assertThat(fits(queue("empty").take(HOUR, HOUR))).isFalse();
        Delivery<String> delayed = cluster.await(queue("jobs").take(HOUR, HOUR)).orElseThrow();

        assertThat(cluster.await(ready.ack())).isTrue();
        assertThat(cluster.await(delayed.ack())).isTrue();
        assertThat(fits(queue("jobs").offer("next"))).isTrue();
    }

    @Test
    void deletedKeysAreNotCharged() throws Exception {
        cluster.await(store.put("a", bytes("1")));
        cluster.await(store.put("a", bytes("2")));
        assertThat(cluster.usedBytes()).isPositive();

        cluster.await(store.delete("a"));
        cluster.node(2).catchUpBySnapshot();

        assertThat(cluster.usedBytes()).isZero();
        assertThat(cluster.zab(2).client().state().usedBytes()).isZero();
    }
}
