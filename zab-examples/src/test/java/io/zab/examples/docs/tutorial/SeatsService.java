package io.zab.examples.docs.tutorial;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.*;
import io.zab.*;
import io.zab.embedded.Zab;
import io.zab.recipes.job.Schedule;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.*;

class SeatsService {
    void main(String[] args) throws Exception {
        var http = HttpServer.create(new InetSocketAddress(args[0], Integer.parseInt(args[1])), 0);
        var seats = Seats.replicated();
        var fatal = new CompletableFuture<Throwable>();
        Zab zab = Zab.fromEnvironment(node -> node.mount(seats.mount()).addListener(new NodeListener() {
            @Override
            public void onFatalError(Throwable cause) {
                fatal.complete(cause);
            }
        }));
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            http.stop(1); // first finish the open requests
            zab.close(); // then hand over the leadership
        }));
        try {
            zab.job("report", Schedule.every(Duration.ofMinutes(1)))
                    .run(_ -> IO.println(seats.read().get().guests().size() + " seats are booked"));
            http.createContext("/seats", call -> handle(call, seats));
            http.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
            http.start();
            System.err.println("The node has stopped: " + fatal.get());
        } catch (RuntimeException e) {
            System.err.println("The service cannot start: " + e);
        }
        System.exit(1); // the supervisor starts a new process
    }

    private static void handle(HttpExchange call, Replicated<Seats> seats) throws IOException {
        String[] path = call.getRequestURI().getPath().split("/", -1);
        try {
            if (call.getRequestMethod().equals("PUT") && path.length == 4) {
                seats.execute(all -> all.book(path[2], path[3])).join();
                reply(call, 200, "booked");
            } else if (call.getRequestMethod().equals("GET")) {
                reply(call, 200, seats.read().join().list());
            } else {
                reply(call, 400, "Use GET /seats or PUT /seats/SEAT/GUEST");
            }
        } catch (CompletionException e) {
            int status = switch (e.getCause()) {
                case ZabException _ -> 503;
                case IllegalStateException _ -> 409; // from book
                default -> 500;
            };
            reply(call, status, e.getCause().getMessage());
        }
    }

    private static void reply(HttpExchange call, int status, String text) throws IOException {
        try (call) {
            call.getResponseHeaders().set("Content-Type", "text/plain; charset=utf-8");
            call.sendResponseHeaders(status, 0);
            call.getResponseBody().write((text + "\n").getBytes(UTF_8));
        }
    }
}
