package io.zab.spring.consumer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.spring.Contexts;
import io.zab.spring.consumer.JournalEntry.Kind;
import io.zab.testkit.transport.FreePorts;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Three installed servers carry two Spring services with two replicas each. A failure keeps the processes' logs. */
@Tag("long")
@Timeout(1800)
@EnabledOnOs(OS.LINUX)
class StatelessServicesTest {
    private static final int REPLACEMENTS = "ci".equals(System.getProperty("test.long.size")) ? 2 : 20;
    private static final List<String> SERVICES = List.of("billing", "shipping");
    private static final int SIGTERM_STATUS = 143;

    /** Omits the optional libraries, whose auto-configuration would slow down every start. */
    private static final String CLASS_PATH = Stream.of(
                    System.getProperty("java.class.path").split(File.pathSeparator))
            .filter(
                    entry -> !entry.matches(
                            ".*/(spring-(boot-)?(actuator|health|integration|jdbc|messaging|test|tx)|h2|reactor|junit|curator|zookeeper|guava|byte-buddy|assertj|micrometer-core)[^/]*jar"))
            .collect(Collectors.joining(File.pathSeparator));

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private final List<Integer> ports = FreePorts.ports(6);
    private final List<ChildProcess> started = new ArrayList<>();
    private final Map<Integer, ChildProcess> servers = new TreeMap<>();
    private final Map<String, List<ChildProcess>> replicas = new TreeMap<>();
    private final List<JournalEntry> journal = new ArrayList<>();
    private final JsonMapper json = new JsonMapper();
    private int journalBytes;
    private Path script;

    @AfterEach
    void close() {
        started.forEach(ChildProcess::close);
    }

    @Test
    void servicesWorkSafelyThroughReplacementsAScaleToZeroAndALeaderKill() throws Exception {
        install();
        for (int id = 1; id <= 3; id++) {
            startServer(id, "");
        }
        startReplicas();
        awaitServers();
        List<Path> firstSegments = new ArrayList<>();
        for (int id : servers.keySet()) {
            firstSegments.add(ConsumerProject.list(directory.resolve(id + "/log")).stream()
                    .min(Path::compareTo)
                    .orElseThrow());
        }
        awaitWork("the first start");
        await("new replicas need a snapshot", () -> firstSegments.stream().noneMatch(Files::exists));

        replaceReplicas();
        killLeader();
        scaleToZero();
        List<String> acknowledged = values(entry -> entry.kind() == Kind.SENT);
        assertThat(allReceived(acknowledged)).as("the queues are empty").isFalse();
        scaleUp("the scale to zero");
        await("every acknowledged message has arrived", () -> allReceived(acknowledged));

        close();
        SERVICES.forEach(this::checkJournal);
        assertThat(directory.resolve("scratch")).isEmptyDirectory();
        assertThat(directory.resolve("zab-data")).doesNotExist();
    }

    private void install() throws Exception {
        script = ServerArchive.install(directory);
        zab("keygen --out zab.key").awaitExit(0);
        String cluster = """
                zab.cluster=main
                zab.peers=1=127.0.0.1:%s,2=127.0.0.1:%s,3=127.0.0.1:%s
                zab.tls.shared-key=zab.key
                zab.timeouts.heartbeat=400ms
                zab.timeouts.follower=2500ms
                zab.timeouts.leader=2500ms
                zab.recipes.lease=5s
                """.formatted(ports.get(0), ports.get(1), ports.get(2));
        Files.writeString(directory.resolve("zab.properties"), cluster + """
                zab.snapshot-every.transactions=200
                zab.snapshot-every.log-size=1MB
                zab.segment-size=64KB
                """);
        Files.writeString(directory.resolve("application.properties"), cluster + """
                zab.observer=true
                zab.namespace=${spring.application.name}
                spring.task.scheduling.pool.size=3
                logging.level.io.zab=info
                """);
        Files.createDirectory(directory.resolve("scratch"));
        Files.createFile(directory.resolve("journal"));
    }

    private void replaceReplicas() throws Exception {
        for (int step = 0; step < 2 * REPLACEMENTS; step++) {
            for (String service : SERVICES) {
                stopOldest(service, step / 2 % 2 == 0);
            }
            scaleUp("replacement " + step);
        }
    }

    private void killLeader() throws Exception {
        AtomicLong leader = new AtomicLong();
        await(
                "there is a leader",
                () -> leader.addAndGet(status(1).path("leader").asInt()) != 0);
        servers.remove(leader.intValue()).close();
        awaitWork("the leader's kill");
        startServer(leader.intValue(), " --join-only");
        awaitServers();
    }

    /** Billing stops last, so that it leaves messages for shipping. */
    private void scaleToZero() throws Exception {
        stopOldest("shipping", true);
        stopOldest("shipping", false);
        replicas.remove("shipping");
        long stopped = System.nanoTime();
        await(
                "shipping has a backlog",
                () -> values(entry -> entry.from() > stopped && entry.value().startsWith("shipping/"))
                                .size()
                        >= 10);
        stopOldest("billing", true);
        stopOldest("billing", false);
        await(
                "the replicas' holds have ended",
                () -> get(1, "/console/holds").path("total").asInt(-1) == 0);
        assertThat(zab("job list --timeout 60000 --server " + ports.get(3)).awaitExit(0))
                .contains("billing:", "shipping:");
    }

    private void stopOldest(String service, boolean gracefully) throws Exception {
        try (ChildProcess replica = replicas.get(service).remove(0)) {
            if (gracefully) {
                replica.terminate();
                replica.awaitExit(SIGTERM_STATUS);
            }
        }
    }

    private void scaleUp(String phase) throws Exception {
        startReplicas();
        awaitWork(phase);
    }

    private void startReplicas() throws IOException {
        for (String service : SERVICES) {
            List<ChildProcess> running = replicas.computeIfAbsent(service, _ -> new ArrayList<>());
            while (running.size() < 2) {
                ChildProcess replica = ChildProcess.java(
                        directory,
                        "-Djava.io.tmpdir=scratch",
                        "-XX:+UnlockDiagnosticVMOptions",
                        "-XX:-BytecodeVerificationRemote",
                        "-cp",
                        CLASS_PATH,
                        ReplicaApplication.class.getName(),
                        "--spring.application.name=" + service);
                started.add(replica);
                running.add(replica);
            }
        }
    }

    /** Waits until each replica has held the lock, and then until each service has done every kind of work. */
    private void awaitWork(String phase) throws Exception {
        long begin = System.nanoTime();
        for (ChildProcess replica : runningReplicas().toList()) {
            awaitEntry(
                    "process " + replica.pid() + " locks after " + phase,
                    begin,
                    entry -> entry.pid() == replica.pid() && entry.kind() == Kind.LOCK);
        }
        long joined = System.nanoTime();
        for (String service : SERVICES) {
            for (Kind kind : Kind.values()) {
                awaitEntry(
                        service + " records " + kind + " after " + phase,
                        joined,
                        entry -> entry.service().equals(service) && entry.kind() == kind);
            }
        }
        System.out.printf("All work resumed %d ms after %s%n", (System.nanoTime() - begin) / 1_000_000, phase);
    }

    private void checkJournal(String service) {
        assertThat(entries(service, Kind.OCCURRENCE)).map(JournalEntry::value).doesNotHaveDuplicates();
        assertThat(entries(service, Kind.RECEIVED))
                .allMatch(entry -> entry.value().startsWith(service));
        for (Kind kind : List.of(Kind.RUN, Kind.LOCK, Kind.SHEDLOCK)) {
            List<JournalEntry> holds = entries(service, kind);
            for (int i = 1; i < holds.size(); i++) {
                assertThat(holds.get(i).from())
                        .as("%s follows %s", holds.get(i), holds.get(i - 1))
                        .isGreaterThan(holds.get(i - 1).until());
            }
            if (kind != Kind.SHEDLOCK) {
                assertThat(holds)
                        .map(hold -> Long.parseLong(hold.value()))
                        .isSorted()
                        .doesNotHaveDuplicates();
            }
        }
    }

    private List<JournalEntry> entries(String service, Kind kind) {
        return journal.stream()
                .filter(entry -> entry.service().equals(service) && entry.kind() == kind)
                .sorted(Comparator.comparingLong(JournalEntry::from))
                .toList();
    }

    private List<String> values(Predicate<JournalEntry> filter) {
        return journal.stream().filter(filter).map(JournalEntry::value).toList();
    }

    private boolean allReceived(List<String> ids) {
        return Set.copyOf(values(entry -> entry.kind() == Kind.RECEIVED)).containsAll(ids);
    }

    private void awaitEntry(String what, long since, Predicate<JournalEntry> filter) throws Exception {
        await(what, () -> journal.stream().anyMatch(entry -> entry.from() > since && filter.test(entry)));
    }

    private void await(String what, Callable<Boolean> condition) throws Exception {
        Contexts.await(what + "; see " + directory, () -> {
            for (ChildProcess process :
                    Stream.concat(servers.values().stream(), runningReplicas()).toList()) {
                process.requireAlive();
            }
            readJournal();
            return condition.call();
        });
    }

    private Stream<ChildProcess> runningReplicas() {
        return replicas.values().stream().flatMap(List::stream);
    }

    private void readJournal() throws IOException {
        try (InputStream in = Files.newInputStream(directory.resolve("journal"))) {
            in.skipNBytes(journalBytes);
            String added = new String(in.readAllBytes(), UTF_8);
            int complete = added.lastIndexOf('\n') + 1;
            added.substring(0, complete).lines().map(JournalEntry::parse).forEach(journal::add);
            journalBytes += complete;
        }
    }

    private void startServer(int id, String flags) throws IOException {
        servers.put(
                id,
                zab("start --config zab.properties --log info --id " + id + " --data " + id + " --http "
                        + ports.get(2 + id) + flags));
    }

    private void awaitServers() throws Exception {
        for (int id : servers.keySet()) {
            await("server " + id + " is ready", () -> status(id).path("ready").asBoolean());
        }
    }

    private JsonNode status(int id) {
        return get(id, "/status");
    }

    private JsonNode get(int id, String path) {
        try {
            URLConnection connection = URI.create("http://127.0.0.1:" + ports.get(2 + id) + path)
                    .toURL()
                    .openConnection();
            connection.setReadTimeout((int) Contexts.DEADLINE.toMillis());
            return json.readTree(connection.getInputStream());
        } catch (IOException _) {
            return json.missingNode();
        }
    }

    private ChildProcess zab(String arguments) throws IOException {
        List<String> command = new ArrayList<>(
                List.of("env", "ZAB_JAVA_OPTS=-Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1", script.toString()));
        command.addAll(List.of(arguments.split(" ")));
        ChildProcess process = new ChildProcess(directory, command);
        started.add(process);
        return process;
    }
}
