package io.zab.benchmarks.voter;

import io.zab.Codec;
import io.zab.Mount;
import io.zab.Replicated;
import io.zab.Snapshot;
import io.zab.Transaction;
import io.zab.TypedStateMachine;
import io.zab.ZabNodeBuilder;
import io.zab.benchmarks.load.Waits;
import io.zab.benchmarks.voter.Bookings.Book;
import java.io.DataInputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** The seats of {@link Bookings} twice on one node: as a replicated record, and in a state machine. Both run the same method. */
final class ZabSeats {
    private static final int FILL_IN_FLIGHT = 1_000;
    private static final Duration WAITER_DEADLINE = Duration.ofDays(1);

    record Seats(NavigableMap<String, String> guests) {
        /** Returns the length of the guests that it has read. */
        int book(Book book) {
            int read = 0;
            if (book.scanned() > 0) {
                // A stream would first count the whole tail of a TreeMap.
                Iterator<String> next = guests.tailMap(book.seat()).values().iterator();
                for (int left = book.scanned(); left > 0 && next.hasNext(); left--) {
                    read += next.next().length();
                }
            }
            return read
                    + Objects.requireNonNullElse(guests.put(book.seat(), book.guest()), "")
                            .length();
        }
    }

    private static final class Machine implements TypedStateMachine<Book, Integer> {
        record State(Map<String, String> guests) {}

        private static final Codec<State> STATE = Codec.records(State.class);

        private Seats seats = new Seats(new TreeMap<>());

        @Override
        public Integer apply(Book book, Transaction transaction) {
            return seats.book(book);
        }

        @Override
        public Snapshot snapshot() {
            State copy = new State(new TreeMap<>(seats.guests()));
            return out -> STATE.write(copy, out);
        }

        @Override
        public void restore(DataInputStream in) throws IOException {
            seats = new Seats(new TreeMap<>(STATE.read(in).guests()));
        }
    }

    private final Replicated<Seats> record = Replicated.of(2, "record", Seats.class);
    private final Mount<Book, Integer, Machine> machine =
            Mount.of(3, "machine", 1, Codec.records(Book.class), new Machine());

    void mountOn(ZabNodeBuilder builder) {
        builder.mount(record.mount()).mount(machine);
    }

    void fill(int seats) throws Exception {
        for (int first = 0; first < seats; first += FILL_IN_FLIGHT) {
            List<CompletableFuture<?>> writes = new ArrayList<>();
            for (int seat = first; seat < Math.min(seats, first + FILL_IN_FLIGHT); seat++) {
                Book book = new Book(Bookings.seat(seat), Bookings.guest(Bookings.GUEST_BYTES), 0);
                writes.add(record.update(all -> all.book(book)));
                writes.add(machine.propose(book));
            }
            Waits.get(CompletableFuture.allOf(writes.toArray(CompletableFuture[]::new)));
        }
    }

    Bookings.Client open(Bookings.Load load) throws Exception {
        if (load.way() == Bookings.Way.COMMAND) {
            return (book, reply) -> reply.completeWith(machine.propose(book), 0);
        }
        List<CompletableFuture<String>> waiters = startWaiters(load.waiters());
        return new Bookings.Client() {
            @Override
            public void book(Book book, Voter.Reply reply) {
                reply.completeWith(record.update(all -> all.book(book)), 0);
            }

            @Override
            public void close() {
                for (CompletableFuture<String> waiter : waiters) {
                    if (!waiter.cancel(false)) {
                        throw new IllegalStateException("A waiter ended during the load: " + waiter);
                    }
                }
            }
        };
    }

    /** Returns once each condition has been tested. */
    private List<CompletableFuture<String>> startWaiters(int count) throws Exception {
        CountDownLatch tested = new CountDownLatch(count);
        List<CompletableFuture<String>> waiters = new ArrayList<>();
        for (int number = 0; number < count; number++) {
            String seat = Bookings.seat(number) + "-absent";
            waiters.add(record.await(
                    all -> {
                        tested.countDown();
                        return Optional.ofNullable(all.guests().get(seat));
                    },
                    WAITER_DEADLINE));
        }
        if (!tested.await(Waits.LIMIT.toNanos(), TimeUnit.NANOSECONDS)) {
            throw new TimeoutException(tested.getCount() + " conditions were never tested");
        }
        return waiters;
    }
}
