package io.zab.recipes.internal.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.PeerId;
import io.zab.recipes.internal.ScriptedCluster;
import io.zab.recipes.internal.remote.ClientViews;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClientsTest {
    @ParameterizedTest
    @ValueSource(ints = {4, 5})
    void idsWrapAroundFromVersion5AndSkipThoseInUse(int version) {
        ScriptedCluster cluster = ScriptedCluster.atVersion(version);
        assertThat(connect(cluster)).isEqualTo(PeerId.MAX + 1);
        for (int node : List.of(1, 2, 3)) {
            cluster.node(node).recipes.state().clients().lastId.put(0L, Integer.MAX_VALUE - 1L);
        }
        assertThat(connect(cluster)).isEqualTo(Integer.MAX_VALUE);
        assertThat(connect(cluster)).isEqualTo(version == 4 ? 0 : PeerId.MAX + 2);
    }

    private static int connect(ScriptedCluster cluster) {
        return ClientViews.idOf(cluster.connect(2, "any").host);
    }
}
