package io.zab.examples.docs.tutorial;

import io.zab.embedded.Zab;
import java.util.*;
import java.util.concurrent.ExecutionException;

class SeatsNode {
    void main(String[] args) throws Exception {
        var settings = new Properties();
        settings.put("zab.id", args[0]);
        settings.put("zab.peers", args[1]);
        settings.put("zab.data-dir", "data/" + args[0]);
        settings.put("zab.tls.enabled", "false"); // only on your own machine
        settings.put("zab.startup-timeout", "10m"); // wait for the other nodes

        var seats = Seats.replicated();
        try (Zab zab = Zab.start(settings, node -> node.mount(seats.mount()))) {
            IO.println("Type book SEAT GUEST, list, local or role");
            for (var in = new Scanner(System.in, "UTF-8"); in.hasNext(); ) {
                try {
                    Object answer = switch (in.next()) {
                        case "book" -> {
                            String seat = in.next(); // outside the update, which may run twice
                            String guest = in.next();
                            seats.execute(all -> all.book(seat, guest)).get();
                            yield "booked";
                        }
                        case "list" -> seats.read().get().list();
                        case "local" -> seats.readLocal().get().list();
                        case "role" -> zab.node().status().role();
                        default -> "unknown command";
                    };
                    IO.println("> " + answer);
                } catch (ExecutionException e) {
                    IO.println("> " + e.getCause());
                }
            }
        }
    }
}
