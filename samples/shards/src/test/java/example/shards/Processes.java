package example.shards;

import io.zab.transport.netty.Tls;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/** Three {@link LoadServer} processes on this machine. Each logs to a file in the folder. */
final class Processes implements AutoCloseable {
    static final List<Integer> IDS = List.of(1, 2, 3);
    private static final long DEADLINE_SECONDS = 180;

    record Status(long ready, long leading, long stopped, long epochs) {}

    private final Map<Integer, Process> running = new TreeMap<>();
    private final String peers = freePeers();
    private final Path folder;
    private final List<String> options;

    Processes(Path folder, String... javaOptions) throws IOException {
        this.folder = folder;
        this.options = List.of(javaOptions);
        Tls.createSharedKey(folder.resolve("shards.key"));
    }

    /** Chooses ports below those of outgoing connections, one of which could take the port of a killed process. */
    private static String freePeers() {
        List<String> peers = new ArrayList<>();
        for (int port = ThreadLocalRandom.current().nextInt(10_000, 30_000); peers.size() < IDS.size(); port++) {
            try (ServerSocket probe = new ServerSocket(port, 1, InetAddress.getByName("127.0.0.1"))) {
                peers.add(IDS.get(peers.size()) + "=127.0.0.1:" + probe.getLocalPort());
            } catch (IOException inUse) {
                // Try the next port.
            }
        }
        return String.join(",", peers);
    }

    /** Starts all processes and adds the shards {@code s1} and so on. Returns when their leaders are spread. */
    void startWith(int shards) throws IOException {
        for (int id : IDS) {
            start(id);
        }
        for (int shard = 1; shard <= shards; shard++) {
            String add = "add s" + shard;
            await(add, () -> ask(1, add).equals("added"));
        }
        awaitSpread(shards);
    }

    void start(int id) throws IOException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(options);
        command.addAll(List.of("-cp", absoluteClassPath(), LoadServer.class.getName(), "shards.key", "" + id, peers));
        running.put(
                id,
                new ProcessBuilder(command)
                        .directory(folder.toFile())
                        .redirectError(ProcessBuilder.Redirect.appendTo(
                                folder.resolve(id + ".log").toFile()))
                        .start());
    }

    private static String absoluteClassPath() {
        String separator = System.getProperty("path.separator");
        return Arrays.stream(System.getProperty("java.class.path").split(separator))
                .map(entry -> Path.of(entry).toAbsolutePath().toString())
                .collect(Collectors.joining(separator));
    }

    ProcessHandle handle(int id) {
        return running.get(id).toHandle();
    }

    void kill(int id) {
        running.remove(id)
                .destroyForcibly()
                .onExit()
                .orTimeout(DEADLINE_SECONDS, TimeUnit.SECONDS)
                .join();
    }

    String ask(int id, String line) {
        Process process = running.get(id);
        return CompletableFuture.supplyAsync(() -> {
                    try {
                        process.outputWriter().append(line).append('\n').flush();
                        String answer = process.inputReader().readLine();
                        if (answer == null) {
                            throw new IOException("The output has ended");
                        }
                        return answer;
                    } catch (IOException e) {
                        throw new UncheckedIOException("Process " + id + " did not answer " + line + "\n" + log(id), e);
                    }
                })
                .orTimeout(DEADLINE_SECONDS, TimeUnit.SECONDS)
                .join();
    }

    /** Writes a key in every shard. A write that fails is repeated, because its leader may just have been killed. */
    void write(int id, String key, int bytes) {
        await(
                "a write in every shard",
                () -> ask(id, "write " + key + " " + bytes).equals("stored"));
    }

    Status status(int id) {
        long[] numbers = Arrays.stream(ask(id, "status").split(" "))
                .mapToLong(Long::parseLong)
                .toArray();
        return new Status(numbers[0], numbers[1], numbers[2], numbers[3]);
    }

    void awaitReady(int id, int shards) {
        await(shards + " ready shards in process " + id, () -> status(id).ready() == shards);
    }

    /** Waits until every process is ready and names each shard's home as its leader. */
    void awaitSpread(int shards) {
        Map<String, Integer> homes = new TreeMap<>();
        for (int shard = 1; shard <= shards; shard++) {
            homes.put("s" + shard, IDS.get(shard % IDS.size()));
        }
        for (int id : IDS) {
            await("the leaders " + homes, () -> ask(id, "leaders").equals(homes.toString()));
            awaitReady(id, shards);
        }
    }

    String log(int id) {
        try {
            return Files.readString(folder.resolve(id + ".log"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static void await(String what, BooleanSupplier condition) {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(DEADLINE_SECONDS);
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - deadline > 0) {
                throw new AssertionError("Timed out waiting for " + what);
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
        }
    }

    @Override
    public void close() {
        List.copyOf(running.keySet()).forEach(this::kill);
    }
}
