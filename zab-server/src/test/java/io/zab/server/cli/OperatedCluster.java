package io.zab.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Codec;
import io.zab.Mount;
import io.zab.Snapshot;
import io.zab.StateMachine;
import io.zab.Transaction;
import io.zab.TypedStateMachine;
import io.zab.Zxid;
import io.zab.embedded.Zab;
import io.zab.http.internal.http.RawClient;
import io.zab.server.zookeeper.Clients;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.curator.framework.CuratorFramework;

/** One kind of cluster in this JVM, with data that must survive. Node N has the directory N and the HTTP port 808N. */
final class OperatedCluster implements AutoCloseable {
    static final int OBSERVER = 4;
    static final Duration WAIT = Duration.ofMinutes(1);
    private static final byte[] KEPT = {1, 2, 3};

    enum Kind {
        STANDALONE(1),
        SERVERS(4, OBSERVER),
        EMBEDDED(4, 1, 2, 3),
        EMBEDDED_WITH_STATE_MACHINE(4, 1, 2, 3),
        EMBEDDED_WITH_MOUNT(4, 1, 2, 3),
        TWO_INSTANCES_AND_A_SERVER(3, 1, 2),
        ZOOKEEPER(3);

        final int nodes;

        /** The nodes that are an application. The others are servers. */
        @SuppressWarnings("ImmutableEnumChecker")
        final List<Integer> applications;

        Kind(int nodes, Integer... applications) {
            this.nodes = nodes;
            this.applications = List.of(applications);
        }

        boolean hasStore() {
            return this == STANDALONE || this == SERVERS;
        }

        boolean hasOwnState() {
            return this == EMBEDDED_WITH_STATE_MACHINE || this == EMBEDDED_WITH_MOUNT;
        }
    }

    /** The application's own state: the number of records that have reached it. */
    static class Count {
        final AtomicLong applied = new AtomicLong();

        public Snapshot snapshot() {
            long view = applied.get();
            return out -> out.writeLong(view);
        }

        public void restore(DataInputStream in) throws IOException {
            applied.set(in.readLong());
        }
    }

    private static final class PlainCount extends Count implements StateMachine {
        @Override
        public byte[] apply(Transaction transaction) {
            applied.incrementAndGet();
            return new byte[0];
        }
    }

    private static final class MountedCount extends Count implements TypedStateMachine<String, Long> {
        @Override
        public Long apply(String command, Transaction transaction) {
            return applied.incrementAndGet();
        }
    }

    private record Application(Zab zab, Count count, Mount<String, Long, MountedCount> mount) {}

    /** The last write of {@link #check}. */
    Zxid lastProbe;

    final LocalShell shell;
    private final Kind kind;
    private final Path directory;
    private final Map<Integer, Application> applications = new TreeMap<>();

    OperatedCluster(Kind kind, Path directory) throws IOException {
        this.kind = kind;
        this.directory = directory;
        shell = new LocalShell(directory);
    }

    String data(int id) {
        return id + "/zab";
    }

    Zab application() {
        return applications.get(kind.applications.get(0)).zab();
    }

    /** Returns the value of {@code --server}. */
    String servers() {
        return IntStream.rangeClosed(1, kind.nodes)
                .filter(id -> !kind.applications.contains(id))
                .mapToObj(id -> "808" + id)
                .collect(Collectors.joining(","));
    }

    void start() throws Exception {
        for (int id = 1; id <= kind.nodes; id++) {
            if (kind.applications.contains(id)) {
                startApplication(id);
            } else {
                shell.start(kind == Kind.ZOOKEEPER ? zookeeperCommand(id) : "start" + serverOptions(id), "://");
            }
        }
        for (int id = 1; id <= kind.nodes; id++) {
            awaitHealthy(id);
        }
    }

    private String settings(int id) {
        String common = """
                zab.cluster=main
                zab.snapshot-every.transactions=25
                zab.snapshot-every.log-size=1MB
                zab.segment-size=64KB
                zab.propose-timeout=60s
                zab.timeouts.follower=4s
                zab.timeouts.leader=4s
                """;
        if (kind == Kind.ZOOKEEPER) {
            return common;
        }
        common += "zab.data-dir=" + directory.resolve(data(id)) + "\n";
        if (kind == Kind.STANDALONE) {
            return common + "zab.standalone=true";
        }
        return common + peers("zab.peers=", "%s=127.0.0.1:%s,") + "\nzab.tls.shared-key="
                + directory.resolveSibling("key") + (id == OBSERVER ? "\nzab.observer=true" : "\nzab.id=" + id);
    }

    private String peers(String prefix, String format) {
        return prefix
                + IntStream.rangeClosed(1, 3)
                        .mapToObj(id -> format.formatted(id, shell.port(7400 + id)))
                        .collect(Collectors.joining());
    }

    String serverOptions(int id) throws IOException {
        return " --http 808" + id + " --config " + write(id, "zab.properties", settings(id));
    }

    private String zookeeperCommand(int id) throws IOException {
        write(id, "myid", "" + id);
        String own = "clientPortAddress=127.0.0.1\nclientPort=" + shell.port(2180 + id) + "\ndataDir="
                + directory.resolve("" + id);
        return "zookeeper serve " + write(id, "zoo.cfg", peers(own, "\nserver.%s=127.0.0.1:%s:3888"))
                + serverOptions(id);
    }

    private Path write(int id, String name, String text) throws IOException {
        return Files.writeString(
                Files.createDirectories(directory.resolve("" + id)).resolve(name), text);
    }

    private void startApplication(int id) throws IOException {
        Properties properties = new Properties();
        properties.load(new StringReader(settings(id)));
        PlainCount plain = new PlainCount();
        MountedCount mounted = new MountedCount();
        var mount = Mount.of(1, "count", 1, Codec.strings(), mounted);
        Zab zab = Zab.start(properties, builder -> {
            if (kind == Kind.EMBEDDED_WITH_STATE_MACHINE) {
                builder.stateMachine(plain);
            } else if (kind == Kind.EMBEDDED_WITH_MOUNT) {
                builder.mount(mount);
            }
        });
        applications.put(id, new Application(zab, kind == Kind.EMBEDDED_WITH_MOUNT ? mounted : plain, mount));
    }

    void fill() throws Exception {
        if (kind == Kind.ZOOKEEPER) {
            try (CuratorFramework client = Clients.connect(shell.port(2181))) {
                client.create().forPath("/kept", KEPT);
                // Cause a snapshot, as the commands do in the other clusters.
                for (int i = 0; i < 30; i++) {
                    client.setData().forPath("/", KEPT);
                }
            }
            return;
        }
        shell.json("config put kept setting --server " + servers());
        shell.json("queue offer kept message --server " + servers());
        if (kind.hasStore()) {
            shell.json("put kept value --server " + servers());
        } else if (kind == Kind.EMBEDDED_WITH_STATE_MACHINE) {
            application().node().propose(KEPT).get();
        } else if (kind == Kind.EMBEDDED_WITH_MOUNT) {
            applications.get(1).mount().propose("kept").get();
        }
    }

    /** Checks that every node is healthy, has what {@link #fill} wrote, and can write. */
    void check() throws Exception {
        for (int id = 1; id <= kind.nodes; id++) {
            awaitHealthy(id);
            assertThat(directory.resolve(data(id)).resolve("quarantine")).doesNotExist();
            if (kind == Kind.ZOOKEEPER) {
                try (CuratorFramework client = Clients.connect(shell.port(2180 + id))) {
                    lastProbe = new Zxid(client.setData().forPath("/", KEPT).getMzxid());
                    assertThat(client.getData().forPath("/kept")).isEqualTo(KEPT);
                }
            } else if (applications.containsKey(id)) {
                checkApplication(applications.get(id));
            } else {
                checkServer(" --server 808" + id);
            }
        }
    }

    private void checkApplication(Application application) throws Exception {
        Zab zab = application.zab();
        lastProbe = new Zxid(zab.config().put("probe", KEPT).get());
        assertThat(zab.config().get("kept").get().orElseThrow().value())
                .asString()
                .isEqualTo("setting");
        assertThat(zab.queue("kept", Codec.strings()).stats().get().ready()).isOne();
        assertThat(application.count().applied).hasValue(kind.hasOwnState() ? 1 : 0);
    }

    private void checkServer(String server) throws Exception {
        lastProbe = new Zxid(Long.parseLong(
                shell.json("config put probe 1" + server).get("revision").toString()));
        assertThat(shell.json("config get kept" + server)).containsValue("setting");
        assertThat(shell.json("queue stats kept" + server).get("ready")).hasToString("1");
        if (kind.hasStore()) {
            assertThat(shell.json("get kept" + server)).containsValue("value");
        }
    }

    private void awaitHealthy(int id) {
        RawClient.await("node " + id + " in " + directory + " is healthy", () -> {
            if (applications.containsKey(id)) {
                var health = applications.get(id).zab().node().health();
                return health.live().ok() && health.ready().ok();
            }
            try (RawClient http = new RawClient(shell.port(8080 + id))) {
                return http.ask("GET /health/ready").status() == 200;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    /** Stops all nodes. They can be started again. */
    @Override
    public void close() throws Exception {
        try (shell) {
            applications.values().forEach(application -> application.zab().close());
            applications.clear();
        }
    }
}
