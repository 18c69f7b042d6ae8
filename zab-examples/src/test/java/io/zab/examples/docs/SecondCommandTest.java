package io.zab.examples.docs;

import static io.zab.examples.docs.ReleaseCluster.DEADLINE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Codec;
import io.zab.Mount;
import io.zab.TypedStateMachine;
import io.zab.testkit.Layouts;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Adds a second command to the manual's state machine, and to one that has released a single record. */
class SecondCommandTest {
    private record Release(Supplier<Mount<?, ?, ?>> mount, BiFunction<String, String, Object> book) {}

    private final Map<String, String> acknowledged = new ConcurrentHashMap<>();

    @Test
    @Tag("integration")
    void sealedInterfaceGainsACommandUnderWrites() throws Exception {
        rollOut(
                new Release(Seats::newMount, Seats.Book::new),
                new Release(AddCommandPageTest.Seats::newMount, AddCommandPageTest.Seats.Book::new),
                new AddCommandPageTest.Seats.Cancel("A0"));
    }

    @Test
    @Tag("integration")
    void singleRecordGainsACommandUnderWrites() throws Exception {
        rollOut(
                new Release(UntaggedSeats::newMount, UntaggedSeats.Book::new),
                new Release(UntaggedCancelSeats::newMount, UntaggedCancelSeats.Book::new),
                UntaggedCancelSeats.Book.carrying(new UntaggedCancelSeats.Cancel("A0")));
    }

    @Test
    void layoutTestAcceptsTheChangeThatItAdvisesForASingleRecord(@TempDir Path folder) {
        Path file = folder.resolve("commands.txt");
        assertThatThrownBy(() -> Layouts.assertCompatible(Codec.records(UntaggedSeats.Book.class), file))
                .hasMessageContaining("has been written");

        assertThatThrownBy(() -> Layouts.assertCompatible(Codec.records(AddCommandPageTest.Seats.Command.class), file))
                .hasMessageContainingAll("Restore the record Book", "@Since(2) Optional<Command> other");

        Layouts.assertCompatible(Codec.records(UntaggedCancelSeats.Book.class), file);
    }

    private void rollOut(Release first, Release second, Object cancelFirstSeat) throws Exception {
        try (var cluster = new ReleaseCluster(3, first.mount())) {
            restartUnderWrites(cluster, 1, second, 3, first);
            restartUnderWrites(cluster, 2, second, 1, second);
            restartUnderWrites(cluster, 2, first, 1, second); // a rollback
            cluster.nodes.node(2).admin().takeSnapshot(DEADLINE).get();
            var cancelled = cluster.propose(1, cancelFirstSeat);
            restartUnderWrites(cluster, 2, second, 3, first);
            assertThat(cancelled).isNotDone();
            restartUnderWrites(cluster, 3, second, 2, second);
            cancelled.get();
            restartUnderWrites(cluster, 1, second, 3, second); // replays both commands

            acknowledged.remove("A0");
            for (int id : cluster.nodes.ids()) {
                assertThat(guestsOf(cluster.nodes.get(id))).isEqualTo(acknowledged);
            }
        }
    }

    private void restartUnderWrites(ReleaseCluster cluster, int id, Release release, int writer, Release ofWriter)
            throws Exception {
        Runnable book = () -> {
            String seat = "A" + acknowledged.size();
            cluster.propose(writer, ofWriter.book().apply(seat, "guest of " + seat))
                    .join();
            acknowledged.put(seat, "guest of " + seat);
        };
        book.run();
        var restarted = new AtomicBoolean();
        var writes = CompletableFuture.runAsync(() -> {
            while (!restarted.get()) {
                book.run();
            }
        });
        try {
            cluster.restartAndAwait(id, release.mount());
        } finally {
            restarted.set(true);
        }
        writes.get();
        book.run();
    }

    private static Map<String, String> guestsOf(Mount<?, ?, ?> mount) throws Exception {
        var bytes = new ByteArrayOutputStream();
        mount.read(TypedStateMachine::snapshot, DEADLINE).get().writeTo(new DataOutputStream(bytes));
        return Codec.records(Seats.State.class).decode(bytes.toByteArray()).guests();
    }
}
