package io.zab.examples.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Codec;
import io.zab.DeadlinePassedException;
import io.zab.Mount;
import io.zab.Storage;
import io.zab.ZabNodeBuilder;
import io.zab.recipes.Coordination;
import io.zab.testkit.cluster.TestCluster;
import io.zab.testkit.cluster.ZabCluster;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Runs a state machine in the test cluster, as docs/develop/test-your-application.md advises. */
class StockTest {
    static Mount<Command, Boolean, Stock> addStock(ZabNodeBuilder builder) {
        var stock = Mount.of(1, "stock", 2, Codec.records(Command.class), new Stock()); // id, name, version
        builder.mount(stock);
        return stock;
    }

    static long sellOneBolt(Mount<Command, Boolean, Stock> stock) throws Exception {
        boolean accepted = stock.propose(new Command.Take("bolt", 1)).get();
        if (!accepted) {
            throw new IllegalStateException("sold out");
        }
        return stock.read(state -> state.count("bolt")).get();
    }

    @Test
    @ZabCluster(factory = "addStock")
    void majorityKeepsSellingWhileOneNodeIsCutOff(TestCluster<Mount<Command, Boolean, Stock>> cluster)
            throws Exception {
        cluster.isolate(1);
        cluster.get(2).propose(new Command.Add("bolt", 10)).get();
        assertThat(sellOneBolt(cluster.get(3))).isEqualTo(9);

        cluster.heal();
        cluster.await(() ->
                cluster.get(1).readLocal(state -> state.count("bolt") == 9).get());
        cluster.assertReplicasAgree();
        cluster.assertStateSurvivesRestore();
    }

    record Shop(Mount<Command, Boolean, Stock> stock, Coordination recipes) {}

    static Shop addShop(ZabNodeBuilder builder) {
        Coordination recipes = Coordination.create();
        builder.mount(recipes.mount());
        return new Shop(addStock(builder), recipes);
    }

    @Test
    @ZabCluster(factory = "addShop")
    void consumerWritesToTheMountOfItsNode(TestCluster<Shop> cluster) throws Exception {
        Shop shop = cluster.get(1);
        shop.recipes()
                .queue("arrivals", Codec.strings())
                .consume(
                        1,
                        item -> shop.stock()
                                .propose(new Command.Add(item.value(), 1))
                                .get());

        cluster.get(2)
                .recipes()
                .queue("arrivals", Codec.strings())
                .offer("bolt")
                .get();

        cluster.await(() ->
                cluster.get(3).stock().read(state -> state.count("bolt") > 0).get());
        cluster.assertReplicasAgree();
    }

    @Test
    void worksWithoutTheAnnotation() throws Exception {
        try (var cluster = TestCluster.start(3, StockTest::addStock)) {
            assertThatThrownBy(() -> sellOneBolt(cluster.get(1))).hasMessage("sold out");
        }
    }

    @Test
    void nodeWithEmptyStorageReceivesTheStockInASnapshot() throws Exception {
        try (var cluster = TestCluster.start(
                3,
                builder -> addStock(builder.storage(Storage.inMemory())
                        .snapshotEvery(2, 1 << 20)
                        .segmentBytes(64 << 10)))) {
            String item = "x".repeat(20_000);
            for (int i = 0; i < 20; i++) {
                cluster.get(1).propose(new Command.Add(item, 1)).get();
            }

            cluster.restart(3);

            assertThat(cluster.get(3).<Long>read(state -> state.count(item)).get())
                    .isEqualTo(20);
        }
    }

    @Test
    void newCommandWaitsUntilTheRollingUpgradeIsComplete() throws Exception {
        AtomicInteger version = new AtomicInteger(1);
        try (var cluster = TestCluster.start(3, builder -> {
            var stock = Mount.of(1, "stock", version.get(), Codec.records(Command.class), new Stock());
            builder.mount(stock);
            return stock;
        })) {
            version.set(2);
            cluster.restart(1);
            assertThat(cluster.get(1).propose(new Command.Add("bolt", 1)).get()).isTrue();
            assertThatThrownBy(() -> cluster.get(1)
                            .propose(new Command.Discard("bolt"), Duration.ofMillis(50))
                            .get())
                    .hasCauseInstanceOf(DeadlinePassedException.class);

            cluster.others(1).forEach(cluster::restart);

            assertThat(cluster.get(1).propose(new Command.Discard("bolt")).get())
                    .isTrue();
            assertThat(cluster.get(1).activeVersion()).isEqualTo(2);
        }
    }
}
