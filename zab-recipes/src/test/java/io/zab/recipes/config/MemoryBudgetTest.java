package io.zab.recipes.config;

import static io.zab.recipes.config.Values.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Codec;
import io.zab.recipes.Hold;
import io.zab.recipes.LimitExceededException;
import io.zab.recipes.Limits;
import io.zab.recipes.internal.ScriptedCluster;
import io.zab.recipes.internal.process.job.TaskStarter;
import io.zab.recipes.job.JobOptions;
import io.zab.recipes.job.JobRun;
import io.zab.recipes.job.Schedule;
import io.zab.recipes.queue.Delivery;
import io.zab.recipes.queue.QueueOptions;
import io.zab.recipes.queue.WorkQueue;
import io.zab.recipes.work.WorkHandler;
import io.zab.recipes.work.WorkOptions;
import io.zab.recipes.work.Worker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** The memory budget that the configuration store shares with the queues. */
class MemoryBudgetTest {
    private static final Duration HOUR = Duration.ofHours(1);

    private ScriptedCluster cluster = new ScriptedCluster();
    private ConfigStore store = cluster.zab(1).config();
    private int keys;
    private final List<String> started = new ArrayList<>();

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
        Registration registration = store.register("a", new byte[20_000]);
        assertThat(fits(registration.registered())).isFalse();
        assertThat(fits(queue("jobs").offer("job"))).isFalse();
        assertThat(cluster.await(store.get("a"))).isEmpty();
        assertThat(cluster.usedBytes()).as("only a session was added").isLessThan(used + 500);
        assertThat(fits(store.put("fill/0", new byte[Limits.VALUE_BYTES])))
                .as("it replaces a version")
                .isTrue();

        assertThat(cluster.await(store.delete("fill/0"))).isTrue();

        assertThat(fits(store.put("a", new byte[Limits.VALUE_BYTES]))).isTrue();
        assertThat(fits(registration.registered())).isTrue();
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
        assertThat(cluster.node(2).recipes.state().usedBytes()).isZero();
    }

    private void fillBesideAnItem(int version) {
        cluster = ScriptedCluster.withRulesOf(version);
        store = cluster.zab(1).config();
        cluster.advance(Duration.ofSeconds(1));
        cluster.await(cluster.zab(1).workGroup("shards", WorkOptions.defaults()).put("shard", 1));
        fill();
    }

    private Worker join() {
        return cluster.zab(1).workGroup("shards", WorkOptions.defaults()).join("pod", 1, new WorkHandler() {
            @Override
            public void start(String item, Hold hold) {
                started.add(item);
            }

            @Override
            public CompletionStage<?> stop(String item) {
                return CompletableFuture.completedFuture(null);
            }
        });
    }

    private CompletableFuture<Boolean> runJob() {
        cluster.node(2).connected = true; // Jobs need the clocks of a quorum.
        CompletableFuture<Boolean> ran = new CompletableFuture<>();
        cluster.zab(1)
                .job("report", Schedule.every(Duration.ofSeconds(1)), JobOptions.defaults())
                .launchWith(new TaskStarter() {
                    @Override
                    public void launch(JobRun run, Consumer<Throwable> onEnd) {
                        ran.complete(true);
                    }

                    @Override
                    public void interrupt() {}
                });
        return ran;
    }

    @Test
    void locksJobsAndWorkersRunWhileTheStoreIsFull() throws Exception {
        fillBesideAnItem(3);

        assertThat(fits(cluster.zab(1).lock("lock").acquire())).isTrue();
        assertThat(fits(cluster.zab(1)
                        .election("chief")
                        .withPayload("x".repeat(1000))
                        .campaign()))
                .isTrue();
        assertThat(fits(join().joined())).isTrue();
        assertThat(fits(store.put(".locks/a", new byte[500])))
                .as("it needs version 4")
                .isFalse();
        assertThat(fits(store.put("small:a", new byte[500])))
                .as("it needs version 4")
                .isFalse();
        assertThat(fits(queue("jobs").offer("job"))).isFalse();
        CompletableFuture<Boolean> ran = runJob();
        cluster.advance(Duration.ofSeconds(20));

        assertThat(started).containsExactly("shard");
        assertThat(ran).isDone();
    }

    @Test
    void reserveIsBounded() {
        fillBesideAnItem(3);

        long admitted = 0;
        while (admitted <= Limits.RESERVED_BYTES
                && fits(cluster.zab(1)
                        .election("e" + admitted)
                        .withPayload("x".repeat(Limits.VALUE_BYTES))
                        .campaign())) {
            admitted += Limits.VALUE_BYTES;
        }

        assertThat(admitted).isEqualTo(Limits.RESERVED_BYTES - Limits.VALUE_BYTES);
    }

    @Test
    void beforeTheUpgradeWorkersAndJobsWaitForMemory() {
        fillBesideAnItem(2);
        Worker worker = join();
        CompletableFuture<Boolean> ran = runJob();
        cluster.advance(Duration.ofSeconds(10));
        assertThat(fits(cluster.zab(1).lock("lock").acquire())).isFalse();
        assertThat(fits(worker.joined())).isFalse();
        assertThat(ran).isNotDone();

        cluster.await(store.delete("fill/0"));
        cluster.advance(Duration.ofSeconds(20));

        assertThat(fits(worker.joined())).isTrue();
        assertThat(started).containsExactly("shard");
        assertThat(ran).isDone();
    }
}
