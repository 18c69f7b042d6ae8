package io.zab.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Codec;
import io.zab.recipes.internal.format.command.Records;
import io.zab.recipes.queue.OfferOptions;
import io.zab.testkit.cluster.TestCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
@Tag("integration")
class NewClusterTest {
    @Test
    void firstUseOfALaterMountVersionNeedsOnlyAQuorum() throws Exception {
        try (TestCluster<Coordination> cluster = TestCluster.start(3, builder -> {
            Coordination recipes = Coordination.create();
            builder.mount(recipes.mount());
            return recipes;
        })) {
            int leader = cluster.awaitLeader();
            Coordination zab = cluster.get(leader);
            while (zab.mount().activeVersion() < Records.VERSION) {
                zab.counter("polls").addAndGet(1).get();
            }
            cluster.kill(cluster.others(leader).get(0));

            assertThat(zab.queue("mails", Codec.strings())
                            .offer("receipt", OfferOptions.defaults().key("order"))
                            .get())
                    .isPositive();
        }
    }
}
