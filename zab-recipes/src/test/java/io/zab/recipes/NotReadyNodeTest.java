package io.zab.recipes;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.VoterChange;
import io.zab.testkit.cluster.TestCluster;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class NotReadyNodeTest {
    private final TestCluster<Coordination> cluster = TestCluster.start(3, (_, builder) -> {
        Coordination recipes = Coordination.create();
        builder.dynamicMembership().proposeTimeout(Duration.ofSeconds(3)).mount(recipes.mount());
        return recipes;
    });

    @BeforeEach
    void isolate() throws Exception {
        cluster.isolate(1);
        cluster.await(() -> cluster.node(1).status().leader() == null);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void lockSaysWhyTheNodeIsNotReady() {
        assertThatThrownBy(cluster.get(1).lock("a").tryAcquire(Duration.ZERO)::get)
                .hasMessageContaining("Cause: the node is not ready: ");
    }

    @Test
    void voterChangeSaysWhyTheNodeIsNotReady() {
        assertThatThrownBy(cluster.node(1).admin().change(VoterChange.create().remove(3), Duration.ofSeconds(3))::get)
                .hasMessageContaining("The node is not ready: ");
    }
}
