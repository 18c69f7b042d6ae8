package io.zab.examples.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.ZabNodeBuilder;
import io.zab.recipes.Coordination;
import io.zab.recipes.CoordinationOptions;
import io.zab.recipes.Hold;
import io.zab.recipes.work.Assignment;
import io.zab.recipes.work.WorkGroup;
import io.zab.recipes.work.WorkHandler;
import io.zab.recipes.work.WorkOptions;
import io.zab.recipes.work.Worker;
import io.zab.testkit.cluster.TestCluster;
import io.zab.testkit.cluster.ZabCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs the examples in the page on work assignment. */
@Timeout(120)
@ZabCluster(nodes = 1, factory = "withRecipes")
class WorkAssignmentPageTest {
    /** Stands for the application's shard server. */
    private static final class ShardServer {
        final Map<String, Long> tokens = new ConcurrentHashMap<>();

        void open(String shard, long token) {
            tokens.put(shard, token);
        }

        CompletableFuture<Void> flushAndClose(String shard) {
            tokens.remove(shard);
            return CompletableFuture.completedFuture(null);
        }

        int backgroundLoad() {
            return 40;
        }
    }

    private final ShardServer server = new ShardServer();

    static Coordination withRecipes(ZabNodeBuilder builder) {
        Coordination zab = Coordination.create(CoordinationOptions.defaults().lease(Duration.ofHours(1)));
        builder.mount(zab.mount());
        return zab;
    }

    @Test
    void workerServesAllShardsUntilItIsDrained(TestCluster<Coordination> cluster) throws Exception {
        Worker worker = serveShards(cluster.get(1));
        cluster.await("12 open shards", () -> server.tokens.size() == 12);
        List<Assignment> assignment =
                cluster.get(1).workGroup("shards").assignment().get();
        assertThat(assignment).allMatch(shard -> server.tokens.get(shard.item()) == shard.token());

        worker.drain().get();
        assertThat(server.tokens).isEmpty();
    }

    private Worker serveShards(Coordination zab) throws Exception {
        WorkGroup shards = zab.workGroup("shards");
        for (int i = 0; i < 12; i++) {
            shards.put("shard-" + i, 1).get(); // weight 1
        }

        WorkHandler handler = new WorkHandler() {
            @Override
            public void start(String shard, Hold hold) {
                server.open(shard, hold.token());
            }

            @Override
            public CompletionStage<?> stop(String shard) {
                return server.flushAndClose(shard);
            }
        };
        Worker worker = shards.join(1, handler); // capacity 1
        worker.joined().get();
        return worker;
    }

    @Test
    void workerWithReportedLoadGetsFewerItems(TestCluster<Coordination> cluster) throws Exception {
        ShardServer idle = new ShardServer();
        WorkGroup tenants = joinWithLoad(cluster.get(1), handlerOf(server));
        tenants.join(8, handlerOf(idle)).joined().get();
        for (int i = 0; i < 7; i++) {
            tenants.put("tenant-" + i, 10).get();
        }
        // 40 reported plus 20, against the leader reserve of 10 plus 50.
        cluster.await("2 and 5 tenants", () -> server.tokens.size() == 2 && idle.tokens.size() == 5);
        assertThat(server.tokens).doesNotContainKeys(idle.tokens.keySet().toArray(String[]::new));
    }

    private WorkGroup joinWithLoad(Coordination zab, WorkHandler handler) throws Exception {
        WorkGroup tenants = zab.workGroup("tenants", WorkOptions.defaults().leaderReserve(10));
        Worker worker = tenants.join(8, handler); // 8 cores
        worker.reportLoad(server.backgroundLoad()); // call it as often as you like
        worker.joined().get();
        return tenants;
    }

    @Test
    void shardsWaitForANamedWorkerUntilItIsRetired(TestCluster<Coordination> cluster) throws Exception {
        Coordination zab = cluster.get(1);
        String podName = "shards-0";
        WorkHandler handler = handlerOf(server);
        WorkGroup shards = zab.workGroup("shards", WorkOptions.defaults().gracePeriod(Duration.ofMinutes(2)));
        Worker worker = shards.join(podName, 1, handler);
        shards.put("shard", 1).get();
        cluster.await("the open shard", () -> server.tokens.size() == 1);
        worker.drain().get();

        ShardServer other = new ShardServer();
        shards.join("shards-1", 1, handlerOf(other)).joined().get();
        shards.put("new", 1).get();
        cluster.await("the new shard", () -> other.tokens.containsKey("new"));
        assertThat(other.tokens).doesNotContainKey("shard");
        shards.retire(podName).get();
        cluster.await("both shards", () -> other.tokens.size() == 2);
    }

    private static WorkHandler handlerOf(ShardServer target) {
        return new WorkHandler() {
            @Override
            public void start(String item, Hold hold) {
                target.open(item, hold.token());
            }

            @Override
            public CompletionStage<?> stop(String item) {
                return target.flushAndClose(item);
            }
        };
    }
}
