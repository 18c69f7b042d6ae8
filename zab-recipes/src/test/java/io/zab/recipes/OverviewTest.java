package io.zab.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.zab.Codec;
import io.zab.PeerId;
import io.zab.recipes.Overview.LockKind;
import io.zab.recipes.queue.QueueStats;
import io.zab.recipes.work.Assignment;
import io.zab.recipes.work.WorkHandler;
import io.zab.testkit.cluster.TestCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class OverviewTest {
    private static final PeerId ONE = PeerId.of(1);
    private static final PeerId TWO = PeerId.of(2);

    private static final WorkHandler IDLE = new WorkHandler() {
        @Override
        public void start(String item, Hold hold) {}

        @Override
        public CompletionStage<?> stop(String item) {
            return CompletableFuture.completedFuture(null);
        }
    };

    private static TestCluster<Coordination> start(int size) {
        return TestCluster.start(size, builder -> {
            Coordination zab =
                    Coordination.create(CoordinationOptions.defaults().lease(Duration.ofHours(1)));
            builder.mount(zab.mount());
            return zab;
        });
    }

    @Test
    void isEmptyBeforeTheNodeHasStarted() {
        Overview overview = Coordination.create().overview();

        assertThat(overview.locks()).isEmpty();
        assertThat(overview.totals().messages()).isEqualTo(new QueueStats(0, 0, 0, 0, 0));
    }

    @Test
    void showsWhatOtherNodesHoldAwaitAndOwn() throws Exception {
        try (TestCluster<Coordination> cluster = start(3)) {
            cluster.get(1).lock("billing").acquireBlocking();
            var waiting = cluster.get(2).lock("billing").acquire();
            cluster.get(2).election("chief").campaign().get();
            cluster.get(1).queue("mail", Codec.strings()).offer("hello").get();
            cluster.get(1).workGroup("shards").put("a", 1).get();
            cluster.get(1).workGroup("unstaffed").put("b", 1).get();
            cluster.get(2).workGroup("shards").join(1, IDLE);
            Coordination observer = cluster.get(3);
            cluster.await(() -> {
                Overview.Totals totals = observer.overview().totals();
                return totals.owned().equals(Map.of(TWO, 1))
                        && !totals.waiters().isEmpty();
            });

            Overview overview = observer.overview();
            assertThat(waiting).isNotDone();
            assertThat(overview.locks())
                    .extracting(
                            Overview.Lock::name, Overview.Lock::kind, Overview.Lock::holders, Overview.Lock::waiters)
                    .containsExactly(
                            tuple("billing", LockKind.LOCK, Map.of(ONE, 1), Map.of(TWO, 1)),
                            tuple("chief", LockKind.ELECTION, Map.of(TWO, 1), Map.of()));
            assertThat(overview.totals().holders()).isEqualTo(Map.of(ONE, 1));
            assertThat(overview.queues())
                    .extracting(Overview.Queue::name, queue -> queue.stats().ready())
                    .containsExactly(tuple("mail", 1));
            assertThat(overview.workGroups())
                    .extracting(Overview.Group::name, Overview.Group::owned, Overview.Group::unowned)
                    .containsExactly(tuple("shards", Map.of(TWO, 1), 0), tuple("unstaffed", Map.of(), 1));
            assertThat(overview.workGroups().get(0).items())
                    .extracting(Assignment::item, Assignment::owner)
                    .containsExactly(tuple("a", Optional.of(TWO)));
            assertThat(overview.truncated()).isFalse();
        }
    }

    @Test
    void listsOnlyTheFirstNamesButCountsAll() throws Exception {
        int count = Overview.ENTRIES_MAX + 20;
        try (TestCluster<Coordination> cluster = start(1)) {
            Coordination zab = cluster.get(1);
            List<CompletableFuture<?>> requests = new ArrayList<>();
            for (int i = 1000 + count - 1; i >= 1000; i--) {
                requests.add(zab.lock("lock" + i).acquire());
                requests.add(zab.queue("queue" + i, Codec.strings()).offer("x"));
                requests.add(zab.workGroup("group" + i).put("item", 1));
                requests.add(zab.workGroup("big").put("item" + i, 1));
            }
            requests.forEach(CompletableFuture::join);

            Overview overview = zab.overview();
            assertThat(overview.truncated()).isTrue();
            assertThat(overview.locks()).extracting(Overview.Lock::name).isEqualTo(firstNames("lock"));
            assertThat(overview.queues()).extracting(Overview.Queue::name).isEqualTo(firstNames("queue"));
            assertThat(overview.workGroups()).hasSize(Overview.ENTRIES_MAX);
            assertThat(overview.workGroups().get(0).items())
                    .extracting(Assignment::item)
                    .isEqualTo(firstNames("item"));

            Overview named = zab.overview(Set.of("lock1119", "unused"));
            assertThat(named.locks()).extracting(Overview.Lock::name).containsExactly("lock1119");
            assertThat(named.truncated()).isFalse();
            assertThat(List.of(overview.totals(), named.totals())).allSatisfy(totals -> {
                assertThat(totals.holders()).isEqualTo(Map.of(ONE, count));
                assertThat(totals.messages().ready()).isEqualTo(count);
                assertThat(totals.unowned()).isEqualTo(2 * count);
            });
        }
    }

    private static List<String> firstNames(String prefix) {
        return IntStream.range(1000, 1000 + Overview.ENTRIES_MAX)
                .mapToObj(i -> prefix + i)
                .toList();
    }
}
