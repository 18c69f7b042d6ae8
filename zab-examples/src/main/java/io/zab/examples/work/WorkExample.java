package io.zab.examples.work;

import io.zab.ZabNodeBuilder;
import io.zab.recipes.Coordination;
import io.zab.recipes.Hold;
import io.zab.recipes.work.WorkGroup;
import io.zab.recipes.work.WorkHandler;
import io.zab.testkit.cluster.TestCluster;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * Three nodes share six shards. When one fails, its shards move to the other two.
 *
 * <pre>java -cp zab-examples/target/zab-examples.jar io.zab.examples.work.WorkExample</pre>
 */
public final class WorkExample {
    private static final int SHARDS = 6;

    private WorkExample() {}

    public static void main(String[] args) throws Exception {
        Map<String, Integer> servedBy = new ConcurrentSkipListMap<>();
        try (TestCluster<Coordination> cluster = TestCluster.start(3, WorkExample::addRecipes)) {
            for (int id : cluster.ids()) {
                WorkGroup shards = cluster.get(id).workGroup("shards");
                shards.join(1, new ShardServer(id, servedBy)).joined().get(); // capacity 1
            }
            for (int i = 1; i <= SHARDS; i++) {
                cluster.get(1).workGroup("shards").put("shard-" + i, 1).get(); // weight 1
            }
            cluster.await("all shards are served", () -> servedBy.size() == SHARDS);
            System.out.println("shards and their nodes: " + servedBy);

            System.out.println("killing node 1; its shards move when its lease has ended");
            cluster.kill(1);
            cluster.await("the shards have moved", () -> !servedBy.containsValue(1) && servedBy.size() == SHARDS);
            System.out.println("shards and their nodes: " + servedBy);
        }
    }

    /** Adds the recipes to one node. A service calls the same {@code mount} on the builder of its own node. */
    private static Coordination addRecipes(ZabNodeBuilder builder) {
        Coordination zab = Coordination.create();
        builder.mount(zab.mount());
        return zab;
    }

    /** Serves the shards of one node. A real one opens the shard, and fences its writes with the hold's token. */
    private record ShardServer(int id, Map<String, Integer> servedBy) implements WorkHandler {
        @Override
        public void start(String shard, Hold hold) {
            System.out.println("  node " + id + " starts " + shard + " with token " + hold.token());
            servedBy.put(shard, id);
        }

        @Override
        public CompletionStage<?> stop(String shard) {
            servedBy.remove(shard, id);
            return CompletableFuture.completedFuture(null); // complete it when the work has ended
        }
    }
}
