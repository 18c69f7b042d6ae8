package io.zab.benchmarks.heap;

import io.zab.Codec;
import io.zab.Mount;
import io.zab.Replicated;
import io.zab.benchmarks.heap.SeatsState.Book;
import io.zab.benchmarks.heap.SeatsState.State;
import java.util.Locale;
import java.util.concurrent.Future;
import java.util.function.Function;

/** The ways to replicate a map of seats. */
enum Form {
    COPYING,
    IMMUTABLE,
    RECORD;

    /** @param write books seats, and returns the size of the map */
    record Seats(Mount<?, ?, ?> mount, Function<Book, Future<Integer>> write) {}

    Seats create() {
        return switch (this) {
            case COPYING -> mount(new SeatsState.Copying());
            case IMMUTABLE -> mount(new SeatsState.Immutable());
            case RECORD -> {
                Replicated<State> seats = Replicated.of(1, "seats", State.class);
                yield new Seats(
                        seats.mount(),
                        book -> seats.update(state -> {
                            book.forEach(state.guests()::put);
                            return state.guests().size();
                        }));
            }
        };
    }

    private static Seats mount(SeatsState state) {
        var mount = Mount.of(1, "seats", 1, Codec.records(Book.class), state);
        return new Seats(mount, mount::propose);
    }

    /** Returns the name on the command line. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
