package io.zab.examples.docs;

import io.zab.*;
import io.zab.transport.netty.NettyTransport;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Scanner;
import java.util.concurrent.*;

class SeatsNode {
    void main(String[] args) throws Exception {
        var builder = ZabNode.builder().id(Integer.parseInt(args[0])).peers(args[1]);
        var seats = Seats.addTo(builder.dataDir(Path.of("data", args[0])));
        try (var transport = NettyTransport.plaintext();
                var node = builder.transport(transport).start()) {
            node.awaitReady(Duration.ofMinutes(10));
            IO.println("Type book SEAT GUEST, list, local or role");
            for (var in = new Scanner(System.in, "UTF-8"); in.hasNext(); ) {
                try {
                    Object answer = switch (in.next()) {
                        case "book" ->
                            seats.propose(new Seats.Book(in.next(), in.next())).get();
                        case "list" -> seats.read(Seats::list).get();
                        case "local" -> seats.readLocal(Seats::list).get();
                        case "role" -> node.status().role();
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
