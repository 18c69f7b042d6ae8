package io.zab.testkit.record;

import static io.zab.testkit.record.Shop.failureOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Codec;
import io.zab.Replicated;
import io.zab.ZabNodeBuilder;
import io.zab.testkit.cluster.TestCluster;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The errors for what a record cannot store name their cause. */
class TypeErrorsTest {
    record Page<T>(List<T> items) {}

    record Pages(Map<String, Page<String>> pages) {}

    record Cache<V>(Map<String, V> entries) {}

    record Day(Set<String> items) {}

    record Store(Map<String, Integer> stock, Map<String, Map<String, Integer>> history, Map<String, Day> days) {}

    @Test
    void genericRecordIsNamedAsTheCause() {
        assertThatThrownBy(() -> Replicated.of(1, "pages", Pages.class))
                .hasMessageContainingAll("Pages.pages", "cannot be generic");
        assertThatThrownBy(() -> Replicated.of(1, "cache", Cache.class))
                .hasMessageContainingAll("Cache.entries has the type V", "cannot be generic");
        assertThatThrownBy(() -> Codec.records(Page.class)).hasMessageContaining("cannot be generic");
    }

    @Test
    @Tag("integration")
    void componentThatIsStoredAsAValueIsNamedAsTheCauseAndItsCopyIsStored() {
        try (var cluster = TestCluster.start(1, (ZabNodeBuilder builder) -> {
            var store = Replicated.of(1, "store", Store.class);
            builder.mount(store.mount());
            return store;
        })) {
            Replicated<Store> store = cluster.get(1);
            store.execute(all -> all.stock().put("lamp", 1)).join();

            assertThat(failureOf(store.execute(all -> all.history().put("monday", all.stock()))))
                    .hasMessageContaining("stores Store.stock or one of its views as a value");
            assertThat(failureOf(store.execute(
                            all -> all.days().put("monday", new Day(all.stock().keySet())))))
                    .hasMessageContaining("stores Store.stock or one of its views as a value");

            store.execute(all -> all.history().put("monday", new LinkedHashMap<>(all.stock())))
                    .join();
            assertThat(store.read().join().history()).containsEntry("monday", Map.of("lamp", 1));
        }
    }
}
