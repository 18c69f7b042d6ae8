package io.zab.spring.theatre;

import java.util.Map;

/** The record of the README, for the examples of docs/develop/spring-boot.md. */
record Seats(Map<String, String> guests) {
    void book(String seat, String guest) {
        if (guests.putIfAbsent(seat, guest) != null) {
            throw new IllegalStateException(seat + " is taken");
        }
    }
}
