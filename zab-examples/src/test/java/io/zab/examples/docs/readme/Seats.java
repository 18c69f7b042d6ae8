package io.zab.examples.docs.readme;

import io.zab.Replicated;
import io.zab.embedded.Zab;
import java.nio.file.Path;
import java.util.Map;

public record Seats(Map<String, String> guests) {
    void book(String seat, String guest) {
        if (guests.putIfAbsent(seat, guest) != null) {
            throw new IllegalStateException(seat + " is taken");
        }
    }

    static void main(String[] args) throws Exception {
        var seats = Replicated.of(1, "seats", Seats.class); // id, name
        try (var _ = Zab.standalone(Path.of("seats-data"), node -> node.mount(seats.mount()))) {
            seats.execute(all -> all.book(args[0], args[1])).get();
            IO.println(seats.read().get());
        }
    }
}
