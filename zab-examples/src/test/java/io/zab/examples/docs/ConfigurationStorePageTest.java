package io.zab.examples.docs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.recipes.Coordination;
import io.zab.recipes.Hold;
import io.zab.recipes.config.Change;
import io.zab.recipes.config.ConfigStore;
import io.zab.recipes.config.Entry;
import io.zab.recipes.config.Registration;
import io.zab.recipes.config.Setting;
import io.zab.recipes.config.TextCodecs;
import io.zab.recipes.config.TxnResult;
import io.zab.recipes.config.TypedConfig;
import io.zab.recipes.config.TypedEntry;
import io.zab.recipes.config.Watch;
import io.zab.recipes.config.Watcher;
import io.zab.testkit.cluster.TestCluster;
import io.zab.testkit.cluster.ZabCluster;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs the examples in the page on the configuration store. */
@Timeout(120)
@ZabCluster(nodes = 1)
class ConfigurationStorePageTest {
    @Test
    void settingFollowsTextThatAnOperatorWrites(TestCluster<Coordination> cluster) throws Exception {
        Coordination zab = cluster.get(1);
        int requests = 50;

        Setting<Integer> limit = zab.config().setting("limit", TextCodecs.integers(), 10);
        boolean allowed = requests < limit.get();

        assertThat(allowed).isFalse();
        zab.config().put("limit", "100".getBytes(UTF_8)).get();
        assertThat(limit.get()).isEqualTo(100);
    }

    @Test
    void valueIsReadUpdatedAndRolledBack(TestCluster<Coordination> cluster) throws Exception {
        Coordination zab = cluster.get(1);

        TypedConfig<Long> limits = zab.config().as(TextCodecs.longs());
        limits.put("limits/requests", 100L).get();

        TypedEntry<Long> seen = limits.get("limits/requests").get().orElseThrow();
        boolean doubled = limits.compareAndSet(seen.key(), seen.revision(), 2 * seen.value())
                .get();

        assertThat(doubled).isTrue();
        ConfigStore config = zab.config();
        List<Entry> versions = config.history("limits/requests").get();
        long current = versions.get(0).revision();
        config.rollback("limits/requests", versions.get(1).revision(), current).get();

        assertThat(limits.history("limits/requests").get())
                .extracting(TypedEntry::value)
                .containsExactly(100L, 200L, 100L);
    }

    @Test
    void transactionNeedsAllItsConditions(TestCluster<Coordination> cluster) throws Exception {
        ConfigStore config = cluster.get(1).config();
        try (Hold hold = cluster.get(1).lock("migration").acquireBlocking()) {
            assertThat(migrate(config, hold).succeeded()).isTrue();
            assertThat(migrate(config, hold).succeeded()).isFalse();
        }
        assertThat(config.list("db/", "", 10).get()).extracting(Entry::key).containsExactly("db/url");
    }

    private static TxnResult migrate(ConfigStore config, Hold hold) throws Exception {
        TxnResult result = config.txn()
                .ifHeld(hold)
                .ifAbsent("db/url")
                .put("db/url", "postgres://db2/shop".getBytes(UTF_8))
                .delete("db/host")
                .commit()
                .get();
        return result;
    }

    @Test
    void routesFollowTheRegistrations(TestCluster<Coordination> cluster) throws Exception {
        ConfigStore config = cluster.get(1).config();
        Routes routes = new Routes();

        Registration registration = config.register("services/api/1", "api1:8080".getBytes(UTF_8));
        Watch watch = config.watch("services/api/", routes);

        cluster.await("the route", () -> routes.addresses.equals(Map.of("services/api/1", "api1:8080")));
        registration.close();
        cluster.await("its removal", () -> routes.addresses.isEmpty());
        assertThat(watch.revision()).isGreaterThan(registration.registered().get());
        watch.close();
    }

    static final class Routes implements Watcher {
        volatile Map<String, String> addresses = Map.of();

        @Override
        public void onReset(List<Entry> entries) {
            Map<String, String> next = new HashMap<>();
            entries.forEach(entry -> next.put(entry.key(), new String(entry.value(), UTF_8)));
            addresses = next;
        }

        @Override
        public void onChanges(List<Change> changes) {
            Map<String, String> next = new HashMap<>(addresses);
            for (Change change : changes) {
                next.remove(change.key());
                change.after().ifPresent(entry -> next.put(entry.key(), new String(entry.value(), UTF_8)));
            }
            addresses = next;
        }
    }
}
