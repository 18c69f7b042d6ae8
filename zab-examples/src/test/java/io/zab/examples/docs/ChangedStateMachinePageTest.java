package io.zab.examples.docs;

import static io.zab.examples.docs.ReleaseCluster.DEADLINE;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Codec;
import io.zab.Mount;
import io.zab.Since;
import io.zab.Snapshot;
import io.zab.StateDigest;
import io.zab.Tag;
import io.zab.Transaction;
import io.zab.TypedStateMachine;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The examples of "Fix a bug in apply" and "Add a field" in docs/develop/change-a-state-machine.md. */
@org.junit.jupiter.api.Tag("integration")
@Timeout(240)
class ChangedStateMachinePageTest {
    /** A second release with both changes. It omits the check for a taken seat. */
    static class Seats implements TypedStateMachine<Seats.Command, Integer> {
        sealed interface Command {}

        @Tag(1)
        record Book(String seat, String guest, @Since(2) String meal) implements Command {}

        record State(Map<String, String> guests, @Since(2) Map<String, String> meals) {}

        private final TreeMap<String, String> guests = new TreeMap<>();
        private final TreeMap<String, String> meals = new TreeMap<>();

        private transient IntSupplier activeVersion = () -> 2; // for tests without a mount

        static Mount<Command, Integer, Seats> newMount() {
            var seats = new Seats();
            var mount = Mount.of(1, "seats", 2, Codec.records(Command.class), seats);
            seats.activeVersion = mount::activeVersion;
            return mount;
        }

        /** Version 1 treated "a1" and "A1" as two seats. */
        private String seatOf(Book book) {
            return activeVersion.getAsInt() >= 2 ? book.seat().toUpperCase(Locale.ROOT) : book.seat();
        }

        @Override
        public Integer apply(Command command, Transaction transaction) {
            return switch (command) {
                case Book book -> book(book);
            };
        }

        private int book(Book book) {
            guests.put(seatOf(book), book.guest());
            if (!book.meal().isEmpty()) {
                meals.put(book.seat(), book.meal());
            }
            return guests.size();
        }

        @Override
        public Snapshot snapshot() {
            var copy = new State(new TreeMap<>(guests), new TreeMap<>(meals));
            return out -> Codec.records(State.class).write(copy, out);
        }

        @Override
        public StateDigest replicaDigest() {
            return StateDigest.ofSnapshot(1);
        }

        @Override
        public void restore(DataInputStream in) throws IOException {
            State state = Codec.records(State.class).read(in);
            guests.clear();
            guests.putAll(state.guests());
            meals.clear();
            meals.putAll(state.meals());
        }
    }

    @Test
    void fixAndAddedFieldBeginAtTheActivationAlsoInAReplay() throws Exception {
        try (var cluster = new ReleaseCluster(3, io.zab.examples.docs.Seats::newMount)) {
            cluster.restartAndAwait(1, Seats::newMount);
            cluster.propose(1, new Seats.Book("a1", "ann", "")).get();
            cluster.nodes.assertReplicasAgree();
            var withMeal = cluster.propose(1, new Seats.Book("b2", "bob", "fish"));
            cluster.restartAndAwait(2, Seats::newMount);
            assertThat(withMeal).isNotDone();
            cluster.restartAndAwait(3, Seats::newMount);
            withMeal.get();
            cluster.restartAndAwait(1, Seats::newMount);

            for (int id : cluster.nodes.ids()) {
                var state = cluster.nodes
                        .get(id)
                        .read(machine -> ((Seats) machine).guests + " " + ((Seats) machine).meals, DEADLINE);
                assertThat(state.get()).isEqualTo("{B2=bob, a1=ann} {b2=fish}");
            }
            cluster.nodes.assertReplicasAgree();
            cluster.nodes.assertStateSurvivesRestore();
        }
    }
}
