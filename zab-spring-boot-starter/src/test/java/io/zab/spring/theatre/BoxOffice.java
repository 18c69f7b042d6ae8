package io.zab.spring.theatre;

import io.zab.Replicated;
import java.util.Optional;
import org.springframework.stereotype.Service;

@Service
class BoxOffice {
    private final Replicated<Seats> seats;

    BoxOffice(Replicated<Seats> seats) {
        this.seats = seats;
    }

    void book(String seat, String guest) {
        seats.execute(all -> all.book(seat, guest)).join();
    }

    Optional<String> guestOf(String seat) {
        return Optional.ofNullable(seats.read().join().guests().get(seat));
    }
}
