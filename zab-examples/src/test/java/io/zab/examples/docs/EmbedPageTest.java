package io.zab.examples.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Codec;
import io.zab.Mount;
import io.zab.PeerId;
import io.zab.Snapshot;
import io.zab.Transaction;
import io.zab.TypedStateMachine;
import io.zab.VoterChange;
import io.zab.embedded.Cron;
import io.zab.embedded.Zab;
import io.zab.recipes.Coordination;
import io.zab.recipes.Recipes;
import io.zab.recipes.job.Schedule;
import io.zab.testkit.cluster.TestCluster;
import io.zab.testkit.cluster.ZabCluster;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the examples in the page on embedding. */
@Timeout(120)
class EmbedPageTest {
    private static final class Sum implements TypedStateMachine<Long, Long> {
        private long sum;

        @Override
        public Long apply(Long amount, Transaction transaction) {
            sum += amount;
            return sum;
        }

        @Override
        public Snapshot snapshot() {
            long view = sum;
            return out -> out.writeLong(view);
        }

        @Override
        public void restore(DataInputStream in) throws IOException {
            sum = in.readLong();
        }
    }

    private static void bill(Path directory) throws Exception {
        try (Zab zab = Zab.standalone(directory);
                var _ = zab.lock("billing").acquireBlocking()) {
            zab.counter("invoices").addAndGet(1).get();
        }
    }

    @Test
    void standaloneNodeKeepsItsDataAndGainsAMount(@TempDir Path directory) throws Exception {
        bill(directory);

        var visits = Mount.of(1, "visits", 1, Codec.longs(), new Sum());
        Zab zab = Zab.standalone(directory, builder -> builder.mount(visits));
        try (zab) {
            assertThat(visits.activeVersion()).isEqualTo(1);
            assertThat(visits.propose(3L).get()).isEqualTo(3);
            assertThat(zab.counter("invoices").get().get()).isEqualTo(1);
        }
    }

    @Test
    void cronScheduleDrivesAJob() throws Exception {
        Schedule nightly = Cron.of("30 2 * * *", ZoneId.of("Europe/Berlin"));
        assertThat(nightly.next(Instant.parse("2026-01-01T00:00:00Z"))).contains(Instant.parse("2026-01-01T01:30:00Z"));

        CompletableFuture<Instant> ran = new CompletableFuture<>();
        try (Zab zab = Zab.inMemory()) {
            zab.job("tick", Cron.of("* * * * * *", ZoneId.of("UTC"))).run(run -> ran.complete(run.scheduledTime()));
            assertThat(ran.get().getNano()).isZero();
        }
    }

    @Test
    @ZabCluster
    void wrappedTestNodesShareTheirState(TestCluster<Coordination> cluster) throws Exception {
        Zab first = Zab.of(cluster.node(1), cluster.get(1));
        Zab second = Zab.of(cluster.node(2), cluster.get(2));

        first.counter("invoices").addAndGet(1).get();
        cluster.kill(1);

        assertThat(second.counter("invoices").get().get()).isEqualTo(1);
    }

    @Test
    @ZabCluster(nodes = 1)
    void serviceThatTakesRecipesRunsOnAZabAndOnATestNode(TestCluster<Coordination> cluster) throws Exception {
        try (Zab zab = Zab.inMemory()) {
            for (Recipes recipes : new Recipes[] {zab, cluster.get(1)}) {
                assertThat(recipes.counter("invoices").addAndGet(1).get()).isEqualTo(1);
            }
        }
    }

    @Test
    @ZabCluster(nodes = 1, dynamic = true)
    void singleVoterGrowsToThree(TestCluster<Coordination> cluster) throws Exception {
        Zab zab = Zab.of(cluster.node(1), cluster.get(1));
        cluster.addSpares(2);
        // The test cluster's first node was started with a list of only itself.
        VoterChange grow = VoterChange.create().add(2, 3).settingsUpdated();

        zab.node().admin().change(grow, Duration.ofMinutes(5)).get();

        cluster.await(() -> zab.node().admin().members().voters().contains(PeerId.of(3)));
        assertThat(cluster.voters()).containsExactly(1, 2, 3);
    }
}
