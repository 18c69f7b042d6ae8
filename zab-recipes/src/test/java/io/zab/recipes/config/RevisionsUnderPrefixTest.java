package io.zab.recipes.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.recipes.internal.ScriptedCluster;
import io.zab.recipes.internal.format.config.ConfigView;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** A watch finds its revisions without reading the rest of the change log. */
class RevisionsUnderPrefixTest {
    private final ScriptedCluster cluster = new ScriptedCluster();
    private final ConfigStore store = cluster.zab(1).config();

    private ConfigView view() {
        return cluster.node(1).recipes.parts().config().view();
    }

    @Test
    void watchOfAFewKeysVisitsOnlyTheirRevisions() {
        for (int i = 0; i < 300; i++) {
            cluster.await(store.put("tenant" + i % 100 + "/plan", new byte[1]));
        }
        assertThat(view().revisionsAfter(0, "tenant7/")).hasSize(3);
    }

    @Test
    void noRevisionUnderThePrefixIsLeftOut() {
        Random random = new Random(1);
        for (int i = 0; i < 400; i++) {
            String key = random.nextInt(8) + "/" + random.nextInt(1 + i % 20);
            cluster.advanceUntil(random.nextInt(3) == 0 ? store.delete(key) : store.put(key, new byte[1]));
            if (i == 200) {
                cluster.elect(2);
            }
        }
        ConfigView view = view();
        List<ConfigView.Revision> log = new ArrayList<>();
        for (var row = view.log().after(0); row != null; row = view.log().after(row.zxid())) {
            log.add(row);
        }
        for (int from = 0; from < log.size(); from += 7) {
            for (String prefix : List.of("", "1/", "2/0", "3/1", "9/")) {
                assertThat(view.revisionsAfter(log.get(from).zxid(), prefix))
                        .filteredOn(row -> !row.under(prefix).isEmpty())
                        .isEqualTo(log.subList(from + 1, log.size()).stream()
                                .filter(row -> !row.under(prefix).isEmpty())
                                .toList());
            }
        }
    }
}
