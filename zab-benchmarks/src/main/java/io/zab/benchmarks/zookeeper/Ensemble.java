package io.zab.benchmarks.zookeeper;

import io.zab.benchmarks.cluster.Loopback;
import io.zab.benchmarks.load.Span;
import io.zab.benchmarks.load.Waits;
import io.zab.benchmarks.support.ChildJvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;

/** Three servers of one system, each in a child JVM. */
final class Ensemble implements AutoCloseable {
    static final int SERVERS = 3;

    private final Server.Layout layout;
    private final List<String> jvmOptions;
    private final Map<Integer, ChildJvm> running = new LinkedHashMap<>();

    /** Chooses the ports, but starts no server. */
    Ensemble(Product system, Path directory, Settings settings) throws IOException {
        layout = new Server.Layout(
                system,
                Loopback.freePorts(SERVERS * Server.Layout.PORTS_PER_SERVER),
                Files.createDirectories(directory.resolve(system.toString())).toString(),
                settings.snapshotEvery());
        jvmOptions = settings.jvmOptions();
    }

    Product system() {
        return layout.system();
    }

    int clientPort(int server) {
        return layout.clientPort(server);
    }

    /** Launches the JVM of each server that is not running. */
    void startMissing() throws IOException {
        for (int server = 0; server < SERVERS; server++) {
            if (!running.containsKey(server)) {
                List<String> arguments = List.of(String.valueOf(server), ServerHost.JSON.toJson(layout));
                running.put(server, new ChildJvm(jvmOptions, ServerHost.class, arguments));
            }
        }
    }

    /** Sends SIGKILL to a server, and waits for its end. */
    void kill(int server) {
        try (ChildJvm jvm = jvm(server)) {
            running.remove(server);
            jvm.kill();
        }
    }

    /** Waits until all servers admit clients, and returns the index of their leader. */
    int awaitLeader() throws Exception {
        return Waits.untilPresent("all servers of " + system().label() + " admit clients", () -> {
            List<Integer> leaders = new ArrayList<>();
            for (int server = 0; server < SERVERS; server++) {
                Server.Status status = status(server);
                if (!status.serving()) {
                    return Optional.empty();
                }
                if (status.leader()) {
                    leaders.add(server);
                }
            }
            return leaders.size() == 1 ? Optional.of(leaders.getFirst()) : Optional.empty();
        });
    }

    /** Returns the client ports of the two followers. */
    List<Integer> followerPorts() throws Exception {
        int leader = awaitLeader();
        return IntStream.range(0, SERVERS)
                .filter(server -> server != leader)
                .mapToObj(this::clientPort)
                .toList();
    }

    Server.Status status(int server) throws Exception {
        return ask(server, ServerHost.Request.STATUS, Server.Status.class);
    }

    /** Returns the bytes that each server's heap holds after a full collection. */
    List<Long> heaps() throws Exception {
        return askAll(ServerHost.Request.HEAP, Long.class);
    }

    void watchSnapshots() throws Exception {
        askAll(ServerHost.Request.WATCH_SNAPSHOTS, Boolean.class);
    }

    /** Returns the snapshots that each server has completed since {@link #watchSnapshots}. */
    List<List<Span>> snapshots() throws Exception {
        return askAll(ServerHost.Request.SNAPSHOTS, Span[].class).stream()
                .map(spans -> List.of(spans))
                .toList();
    }

    /** Returns the user and system time of all running servers. */
    Duration cpuTime() {
        return running.values().stream()
                .map(jvm -> ProcessHandle.of(jvm.pid())
                        .flatMap(process -> process.info().totalCpuDuration())
                        .orElseThrow(() -> new IllegalStateException("Cannot read the CPU time of " + jvm.pid())))
                .reduce(Duration.ZERO, Duration::plus);
    }

    private <T> List<T> askAll(ServerHost.Request request, Class<T> type) throws Exception {
        List<T> replies = new ArrayList<>();
        for (int server = 0; server < SERVERS; server++) {
            replies.add(ask(server, request, type));
        }
        return replies;
    }

    private <T> T ask(int server, ServerHost.Request request, Class<T> type) throws Exception {
        jvm(server).send(request.name());
        return ServerHost.JSON.fromJson(jvm(server).receive(Waits.LIMIT), type);
    }

    private ChildJvm jvm(int server) {
        ChildJvm jvm = running.get(server);
        if (jvm == null) {
            throw new IllegalStateException("Server " + server + " is not running");
        }
        return jvm;
    }

    /** Lets each JVM exit normally, so that it writes its flight recording, if it has one. */
    @Override
    public void close() {
        for (ChildJvm jvm : running.values()) {
            try (jvm) {
                jvm.send(ServerHost.Request.EXIT.name());
                Waits.get(jvm.endTime());
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            } catch (IOException | ExecutionException | TimeoutException _) {
                // The JVM had ended already, or has been killed now.
            }
        }
        running.clear();
    }
}
