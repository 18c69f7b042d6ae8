package io.zab.examples.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.zab.Codec;
import io.zab.ZabNodeBuilder;
import io.zab.recipes.Coordination;
import io.zab.recipes.config.Change;
import io.zab.recipes.config.Entry;
import io.zab.recipes.config.TypedConfig;
import io.zab.recipes.config.Watcher;
import io.zab.testkit.cluster.TestCluster;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Three nodes register their addresses. When one fails, its address disappears, and the setting that it wrote stays.
 *
 * <pre>java -cp zab-examples/target/zab-examples.jar io.zab.examples.config.ConfigExample</pre>
 */
public final class ConfigExample {
    private ConfigExample() {}

    public static void main(String[] args) throws Exception {
        try (TestCluster<Coordination> cluster = TestCluster.start(3, ConfigExample::addRecipes)) {
            cluster.get(1)
                    .config()
                    .as(Codec.longs())
                    .put("limits/requests", 100L)
                    .get();
            System.out.println("node 1 sets limits/requests to 100");
            for (int id : cluster.ids()) {
                byte[] address = ("api" + id + ":8080").getBytes(UTF_8);
                cluster.get(id)
                        .config()
                        .register("services/api/" + id, address)
                        .registered()
                        .get();
            }

            Instances instances = new Instances();
            cluster.get(3).config().watch("services/api/", instances);
            cluster.await("node 3 sees all instances", () -> instances.addresses.size() == 3);

            System.out.println("killing node 1; its registration is deleted when its lease has ended");
            cluster.kill(1);
            cluster.await("node 3 sees the failure", () -> instances.addresses.size() == 2);

            TypedConfig<Long> limits = cluster.get(2).config().as(Codec.longs());
            long limit = limits.get("limits/requests").get().orElseThrow().value();
            System.out.println("node 2 still reads limits/requests as " + limit);
        }
    }

    /** Adds the recipes to one node. A service calls the same {@code mount} on the builder of its own node. */
    private static Coordination addRecipes(ZabNodeBuilder builder) {
        Coordination zab = Coordination.create();
        builder.mount(zab.mount());
        return zab;
    }

    /** Keeps the addresses of the live instances. Any thread may read them. */
    private static final class Instances implements Watcher {
        volatile Map<String, String> addresses = Map.of();

        @Override
        public void onReset(List<Entry> entries) {
            Map<String, String> next = new TreeMap<>();
            entries.forEach(entry -> next.put(entry.key(), new String(entry.value(), UTF_8)));
            publish(next);
        }

        @Override
        public void onChanges(List<Change> changes) {
            Map<String, String> next = new TreeMap<>(addresses);
            for (Change change : changes) {
                next.remove(change.key());
                change.after().ifPresent(entry -> next.put(entry.key(), new String(entry.value(), UTF_8)));
            }
            publish(next);
        }

        private void publish(Map<String, String> next) {
            System.out.println("the watcher sees " + next.values());
            addresses = next;
        }
    }
}
