package io.zab.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Codec;
import io.zab.recipes.Coordination;
import io.zab.recipes.Overview;
import io.zab.recipes.config.Change;
import io.zab.recipes.config.ConfigStore;
import io.zab.recipes.config.Entry;
import io.zab.recipes.config.TextCodecs;
import io.zab.recipes.config.Watcher;
import io.zab.recipes.job.Job;
import io.zab.recipes.job.JobStatus;
import io.zab.recipes.job.Schedule;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class NamespaceTest {
    private static final byte[] ONE = {'1'};

    private final BlockingQueue<String> seen = new LinkedBlockingQueue<>();

    @TempDir
    Path directory;

    private Zab start(String namespace) {
        return Zab.launch(
                Map.of(
                        "ZAB_STANDALONE",
                        "true",
                        "ZAB_DATA_DIR",
                        directory.toString(),
                        "ZAB_NAMESPACE",
                        namespace,
                        "ZAB_APPLICATION",
                        "shop"),
                _ -> {});
    }

    @Test
    void recipesHaveLocalNamesInsideAndFullNamesOutside() throws Exception {
        try (Zab zab = start("carts")) {
            Coordination all = zab.inNamespace("");
            for (Coordination each : List.of(zab.coordination(), zab.inNamespace("mail"), all)) {
                each.lock("lock").acquireBlocking();
                each.queue("queue", Codec.strings()).offer("text").get();
                assertThat(each.counter("counter").addAndGet(1).get()).isEqualTo(1);
            }
            Job job = zab.job("job", Schedule.every(Duration.ofDays(1)));
            job.run(run -> seen.add(run.name()));
            all.jobControl("carts:job").trigger().get();

            assertThat(seen.take()).isEqualTo("job");
            assertThat(job.status().get().orElseThrow().name()).isEqualTo("job");
            assertThat(zab.overview().jobs()).extracting(JobStatus::name).containsExactly("job");
            assertThat(zab.overview().locks()).extracting(Overview.Lock::name).containsExactly("lock");
            assertThat(zab.overview(Set.of("queue")).queues())
                    .extracting(Overview.Queue::name)
                    .containsExactly("queue");
            assertThat(all.overview().queues())
                    .extracting(Overview.Queue::name)
                    .containsExactly("carts:queue", "mail:queue", "queue");
            assertThatThrownBy(() -> zab.lock("")).isInstanceOf(IllegalArgumentException.class);
        }
    }

    @Test
    void storeShowsOnlyTheKeysOfItsNamespace() throws Exception {
        try (Zab zab = start("carts")) {
            ConfigStore own = zab.config();
            ConfigStore all = zab.inNamespace("").config();
            all.txn()
                    .put("b", ONE)
                    .put("carts:", ONE)
                    .put("carts2:a", ONE)
                    .commit()
                    .get();
            long first = own.put("a", ONE).get();
            own.watch("", new Watcher() {
                @Override
                public void onReset(List<Entry> entries) {
                    entries.forEach(entry -> seen.add(entry.key()));
                }

                @Override
                public void onChanges(List<Change> changes) {
                    changes.forEach(change -> seen.add(
                            change.key() + "=" + change.after().map(Entry::key).orElse("")));
                }
            });
            assertThat(seen.take()).isEqualTo("a");
            own.txn()
                    .ifAbsent("b")
                    .ifRevision("a", first)
                    .put("b", ONE)
                    .delete("a")
                    .commit()
                    .get();
            own.register("c", ONE).registered().get();

            assertThat(List.of(seen.take(), seen.take(), seen.take())).containsExactly("a=", "b=b", "c=c");
            assertThat(own.rollback("a", first, 0).get()).isTrue();
            assertThat(own.history("a").get()).extracting(Entry::key).containsExactly("a", "a");
            assertThat(own.getLocal("a").get())
                    .isPresent()
                    .isEqualTo(own.get("a").get());
            assertThat(own.setting("a", TextCodecs.integers(), 0).get()).isEqualTo(1);
            assertThat(own.list("", "", 1).get()).extracting(Entry::key).containsExactly("a");
            assertThat(own.list("", "a", 9).get()).extracting(Entry::key).containsExactly("b", "c");
            assertThat(all.list("", "", 9).get())
                    .extracting(Entry::key)
                    .containsExactly("b", "carts2:a", "carts:", "carts:a", "carts:b", "carts:c");
        }
    }

    @Test
    void namespaceWithTheSeparatorIsRefused() {
        assertThatThrownBy(() -> start("a:b")).hasMessageContainingAll("zab.namespace", "\"a:b\"");
    }
}
