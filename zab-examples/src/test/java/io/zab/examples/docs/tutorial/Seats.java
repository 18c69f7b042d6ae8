package io.zab.examples.docs.tutorial;

import io.zab.Replicated;
import java.util.*;

record Seats(SortedMap<String, String> guests) {
    static Replicated<Seats> replicated() {
        return Replicated.of(1, "seats", Seats.class); // id, name
    }

    void book(String seat, String guest) {
        String holder = guests.putIfAbsent(seat, guest);
        if (holder != null && !holder.equals(guest)) {
            throw new IllegalStateException(seat + " belongs to " + holder);
        }
    }

    String list() {
        return guests.entrySet().stream().limit(100).toList().toString();
    }
}
