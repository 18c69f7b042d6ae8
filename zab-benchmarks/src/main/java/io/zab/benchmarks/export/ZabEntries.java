package io.zab.benchmarks.export;

import io.zab.benchmarks.cluster.Loopback;
import io.zab.benchmarks.load.Waits;
import io.zab.benchmarks.support.ChildJvm;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;

/** Three voters in a JVM each, and an operator who uses the first. */
final class ZabEntries implements AutoCloseable {
    private static final int NODES = 3;
    private static final int PAGES = 2_000;

    private final String serverClassPath;
    private final Path directory;
    private final String token = UUID.randomUUID().toString();
    private final List<Integer> ports = Loopback.freePorts(NODES + 1);
    private final String url = "http://" + Loopback.HOST + ":" + ports.getLast();
    private final List<ChildJvm> nodes = new ArrayList<>();
    private final HttpClient http = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .proxy(HttpClient.Builder.NO_PROXY)
            .build();

    ZabEntries(String serverClassPath, Path directory) throws IOException {
        this.serverClassPath = serverClassPath;
        this.directory = directory;
    }

    void start(List<String> jvmOptions) throws Exception {
        Path tokens = Files.writeString(directory.resolve("tokens"), token + " record=*:read,record=*:write");
        String peers = IntStream.range(0, NODES)
                .mapToObj(node -> (node + 1) + "=" + Loopback.HOST + ":" + ports.get(node))
                .collect(Collectors.joining(","));
        // The server's jar has the operator's port.
        List<String> options = new ArrayList<>(jvmOptions);
        options.addAll(List.of("-cp", System.getProperty("java.class.path") + File.pathSeparator + serverClassPath));
        for (int id = 1; id <= NODES; id++) {
            List<String> settings = new ArrayList<>(List.of(
                    "zab.id=" + id,
                    "zab.peers=" + peers,
                    "zab.tls.enabled=false",
                    "zab.data-dir=" + directory.resolve("node-" + id)));
            if (id == 1) {
                settings.addAll(List.of("zab.http.address=" + ports.getLast(), "zab.http.tokens=" + tokens));
            }
            nodes.add(new ChildJvm(options, ExportNode.class, settings));
        }
        for (ChildJvm node : nodes) {
            node.receive(Waits.LIMIT);
        }
        get("/records/metering/tenants?timeout=" + Waits.LIMIT.toMillis());
    }

    /** Returns {@code zab map ACTION}, with the options of {@code bin/zab}. The first run creates its archive of classes. */
    ProcessBuilder command(String action) {
        ProcessBuilder command = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:-UsePerfData",
                "-cp",
                serverClassPath,
                "io.zab.server.Main",
                "map",
                action,
                "metering.tenants",
                "--server",
                url);
        // The JVM archives only the classes of jars.
        if (Files.isRegularFile(Path.of(serverClassPath))) {
            command.command()
                    .addAll(
                            1,
                            List.of(
                                    "-XX:+AutoCreateSharedArchive",
                                    "-XX:SharedArchiveFile=" + directory.resolve("zab.jsa"),
                                    "-Xlog:disable"));
        }
        command.environment().put("ZAB_API_TOKEN", token);
        return command;
    }

    private void get(String path) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(url + path))
                .header("Authorization", "Bearer " + token)
                .timeout(Waits.LIMIT)
                .build();
        int status = http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
        if (status != 200) {
            throw new IOException("GET " + path + " answered " + status);
        }
    }

    /** Returns the median time of a page of 100 entries at a random key, after as many pages again. */
    double pageMillis(int entries) throws Exception {
        Random random = new Random(1);
        Histogram times = new Histogram(3);
        for (int page = -PAGES; page < PAGES; page++) {
            long start = System.nanoTime();
            get("/records/metering/tenants?after=" + ExportCommand.keyOf(random.nextInt(entries)));
            if (page >= 0) {
                times.recordValue(System.nanoTime() - start);
            }
        }
        return times.getValueAtPercentile(50) / 1e6;
    }

    void clear() throws Exception {
        nodes.getFirst().send(ExportNode.CLEAR);
        nodes.getFirst().receive(Waits.LIMIT);
    }

    void write(Duration time, Histogram times) throws Exception {
        nodes.getFirst().send(String.valueOf(time.toMillis()));
        Stream.of(nodes.getFirst().receive(Waits.LIMIT.plus(time)).split(" "))
                .forEach(nanos -> times.recordValue(Long.parseLong(nanos)));
    }

    /** Like {@link #write}, while one export follows another. Their reader costs little, as if it ran on another machine. */
    void writeDuringExports(Duration time, Histogram times) throws Exception {
        AtomicBoolean done = new AtomicBoolean();
        Future<Boolean> exports = Waits.inThread("exports", () -> {
            while (!done.get()) {
                get("/records/metering?map=tenants");
            }
            return true;
        });
        try {
            write(time, times);
        } finally {
            done.set(true);
        }
        Waits.get(exports);
    }

    @Override
    public void close() {
        nodes.forEach(ChildJvm::close);
        http.shutdownNow();
    }
}
