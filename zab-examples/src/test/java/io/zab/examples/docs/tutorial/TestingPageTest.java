package io.zab.examples.docs.tutorial;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Codec;
import io.zab.Replicated;
import io.zab.ZabException;
import io.zab.ZabNodeBuilder;
import io.zab.embedded.Zab;
import io.zab.recipes.Coordination;
import io.zab.testkit.cluster.TestCluster;
import io.zab.testkit.cluster.ZabCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The examples with a record in docs/develop/test-your-application.md and docs/reference/testkit.md. */
@Timeout(120)
class TestingPageTest {
    @Test
    void seatHasOneGuest() {
        var seats = new Seats(new TreeMap<>());
        seats.book("A1", "ann");
        assertThatThrownBy(() -> seats.book("A1", "bob")).hasMessage("A1 belongs to ann");
    }

    static Replicated<Seats> addSeats(ZabNodeBuilder builder) {
        var seats = Replicated.of(1, "seats", Seats.class);
        builder.mount(seats.mount());
        return seats;
    }

    @Test
    @ZabCluster(factory = "addSeats")
    void nodeThatWasCutOffCannotSellASeatAgain(TestCluster<Replicated<Seats>> cluster) throws Exception {
        cluster.isolate(1);
        cluster.get(2).execute(all -> all.book("A1", "ann")).get();
        var second = cluster.get(1).execute(all -> all.book("A1", "bob"), Duration.ofMinutes(1));

        cluster.heal();
        assertThatThrownBy(second::get).hasRootCauseMessage("A1 belongs to ann");
    }

    record Theatre(Replicated<Seats> seats, Coordination recipes) {}

    static Theatre addTheatre(ZabNodeBuilder builder) {
        Coordination recipes = Coordination.create();
        builder.mount(recipes.mount());
        return new Theatre(addSeats(builder), recipes);
    }

    @Test
    @ZabCluster(factory = "addTheatre")
    void consumerUpdatesTheRecordOfItsNode(TestCluster<Theatre> cluster) throws Exception {
        Theatre first = cluster.get(1);
        first.recipes().queue("requests", Codec.strings()).consume(1, request -> {
            String seat = request.value();
            first.seats().execute(all -> all.book(seat, "ann")).get();
        });

        cluster.get(2).recipes().queue("requests", Codec.strings()).offer("A1").get();

        cluster.await(() -> cluster.get(3).seats().read().get().guests().containsKey("A1"));
    }

    @Test
    @ZabCluster(factory = "addTheatre")
    void backupOfAZabIsRestoredBesideTheRecipes(TestCluster<Theatre> cluster, @TempDir Path folder) throws Exception {
        Path file = backupOfAZab(folder);

        cluster.restore(file);
        assertThat(cluster.get(3).seats().read().get().guests()).containsEntry("A1", "ann");
    }

    @Test
    @ZabCluster(factory = "addSeats")
    void backupOfAZabNeedsTheRecipes(TestCluster<Replicated<Seats>> cluster, @TempDir Path folder) throws Exception {
        Path file = backupOfAZab(folder);

        assertThatThrownBy(() -> cluster.restore(file)).isInstanceOf(ZabException.class);
    }

    private static Path backupOfAZab(Path folder) throws Exception {
        Path file = folder.resolve("monday.backup");
        var seats = Seats.replicated();
        try (Zab zab = Zab.inMemory(node -> node.mount(seats.mount()))) {
            seats.execute(all -> all.book("A1", "ann")).get();
            zab.node().admin().backup(file, Duration.ofMinutes(1)).get();
        }
        return file;
    }
}
