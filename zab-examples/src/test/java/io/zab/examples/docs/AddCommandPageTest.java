package io.zab.examples.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.zab.*;
import io.zab.testkit.cluster.TestCluster;
import java.io.*;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** The examples of "Add a command" in docs/develop/change-a-state-machine.md. */
class AddCommandPageTest {
    /** The second release of the manual's state machine. */
    static class Seats implements TypedStateMachine<Seats.Command, Integer> {
        sealed interface Command {}

        @Tag(1)
        record Book(String seat, String guest) implements Command {}

        @Tag(value = 2, since = 2)
        record Cancel(String seat) implements Command {}

        record State(Map<String, String> guests) {}

        private final TreeMap<String, String> guests = new TreeMap<>();

        static Mount<Command, Integer, Seats> newMount() {
            return Mount.of(1, "seats", 2, Codec.records(Command.class), new Seats());
        }

        @Override
        public Integer apply(Command command, Transaction transaction) {
            return switch (command) {
                case Book book -> book(book);
                case Cancel(String seat) -> {
                    guests.remove(seat);
                    yield guests.size();
                }
            };
        }

        private int book(Book book) {
            String holder = guests.get(book.seat());
            if (holder != null && !holder.equals(book.guest())) {
                throw new CommandRejectedException(book.seat() + " belongs to " + holder);
            }
            guests.put(book.seat(), book.guest());
            return guests.size();
        }

        @Override
        public Snapshot snapshot() {
            var copy = new State(new TreeMap<>(guests));
            return out -> Codec.records(State.class).write(copy, out);
        }

        @Override
        public void restore(DataInputStream in) throws IOException {
            guests.clear();
            guests.putAll(Codec.records(State.class).read(in).guests());
        }
    }

    @Test
    void cancelWorksAfterARollout() throws Exception {
        var version = new AtomicInteger(1);
        try (var cluster = TestCluster.start(3, builder -> {
            var seats = Mount.of(1, "seats", version.get(), Codec.records(Seats.Command.class), new Seats());
            builder.mount(seats);
            return seats;
        })) {
            version.set(2); // each node gets it at its restart
            for (int id : cluster.ids()) {
                cluster.get(1).propose(new Seats.Book("A" + id, "ann")).get();
                cluster.restart(id);
                cluster.node(id).awaitReady(Duration.ofMinutes(1));
            }
            assertEquals(2, cluster.get(1).propose(new Seats.Cancel("A1")).get());
            cluster.assertReplicasAgree();
        }
    }
}
