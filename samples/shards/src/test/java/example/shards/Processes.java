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

/** {@link LoadServer} processes on this machine, three unless a test starts more. Each logs to a file in the folder. */
final class Processes implements AutoCloseable {
    static final List<Integer> IDS = List.of(1, 2, 3);
    private static final long DEADLINE_SECONDS = 180;

    record Totals(long ready, long leading, long stopped, long epochs) {}

    private final Map<Integer, Process> running = new TreeMap<>();
    private final Map<Integer, Integer> ports = new TreeMap<>();
    private int nextPort = ThreadLocalRandom.current().nextInt(10_000, 30_000);
    private final Path folder;
    private final List<String> options;

    Processes(Path folder, String... javaOptions) throws IOException {
        this.folder = folder;
        this.options = List.of(javaOptions);
        Tls.createSharedKey(folder.resolve("shards.key"));
    }

    /** Chooses ports below those of outgoing connections, one of which could take the port of a killed process. */
    private int freePort() {
        while (true) {
            try (ServerSocket probe = new ServerSocket(nextPort++, 1, InetAddress.getByName("127.0.0.1"))) {
                return probe.getLocalPort();
            } catch (IOException _) {
                // Try the next port.
            }
        }
    }

    /** Gives a process a new address, which only the processes that start later have in their lists. */
    void move(int id) {
        ports.remove(id);
    }

    /** Starts all processes and adds the shards {@code s1} and so on. Returns when their leaders are spread. */
    void startWith(int shards) throws IOException {
        for (int id : IDS) {
            start(id);
        }
        await("the new shards", () -> ask(1, "add-all " + shards).equals("added"));
        awaitSpread(shards);
    }

    void start(int id) throws IOException {
        start(id, IDS);
    }

    void start(int id, List<Integer> listed) throws IOException {
        String peers = listed.stream()
                .map(peer -> peer + "=127.0.0.1:" + ports.computeIfAbsent(peer, _ -> freePort()))
                .collect(Collectors.joining(","));
        running.put(id, launch(id, LoadServer.class, "shards.key", "" + id, peers));
    }

    /** Runs the restore command, and returns its answer. */
    String restore(String backup, int id) throws IOException {
        Process process = launch(id, ShardServer.class, "--restore", backup, "" + id);
        try {
            process.onExit().orTimeout(DEADLINE_SECONDS, TimeUnit.SECONDS).join();
            return process.inputReader().readLine();
        } finally {
            process.destroyForcibly();
        }
    }

    private Process launch(int id, Class<?> main, String... arguments) throws IOException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(options);
        command.addAll(List.of("-cp", absoluteClassPath(), main.getName()));
        command.addAll(List.of(arguments));
        return new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectError(ProcessBuilder.Redirect.appendTo(
                        folder.resolve(id + ".log").toFile()))
                .start();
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

    Totals totals(int id) {
        long[] numbers = Arrays.stream(ask(id, "totals").split(" "))
                .mapToLong(Long::parseLong)
                .toArray();
        return new Totals(numbers[0], numbers[1], numbers[2], numbers[3]);
    }

    void awaitReady(int id, int shards) {
        await(shards + " ready shards in process " + id, () -> totals(id).ready() == shards);
    }

    /** Waits until a process is ready, and each of its groups has the given voters. */
    void awaitVoters(int id, List<Integer> voters) {
        String[] last = {""};
        try {
            await("the voters " + voters + " in process " + id, () -> {
                last[0] = ask(id, "status");
                return Arrays.stream(last[0].split(" \\| "))
                        .allMatch(line -> line.startsWith("process: ready") || line.contains(", voters " + voters));
            });
        } catch (AssertionError e) {
            throw new AssertionError(e.getMessage() + ": " + last[0] + "\n" + log(id), e);
        }
    }

    /** Restarts a process with another list once that is safe, and waits until it is ready. */
    void edit(int id, List<Integer> listed) throws IOException {
        await("a safe restart of " + id, () -> ask(id, "status").endsWith(", safe to restart"));
        kill(id);
        start(id, listed);
        await("process " + id, () -> ask(id, "status").contains("process: ready"));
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
