package io.zab.benchmarks.transactions;

import io.zab.benchmarks.cluster.Cluster;
import io.zab.benchmarks.cluster.Loopback;
import io.zab.benchmarks.load.Waits;
import io.zab.benchmarks.support.Daemons;
import io.zab.benchmarks.support.NetworkDelay;
import io.zab.benchmarks.transactions.workloads.PortableWorkload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.UUID;

/** A primary of PostgreSQL, and a standby that flushes each commit before it is acknowledged. */
final class PostgresStore implements Store {
    static final String PROGRAM = "postgres";

    private static final String USER = "benchmark";
    private static final String UNPRIVILEGED_ACCOUNT = "nobody";

    private static final String SETTINGS = """
            listen_addresses = '127.0.0.1'
            unix_socket_directories = ''
            dynamic_shared_memory_type = mmap
            default_transaction_isolation = serializable
            synchronous_standby_names = '*'
            synchronous_commit = on
            hot_standby = off
            # All data stays in memory, and no checkpoint falls into a measurement.
            shared_buffers = 1GB
            wal_buffers = 64MB
            min_wal_size = 4GB
            max_wal_size = 16GB
            checkpoint_timeout = 1h
            # Scans of whole tables, and predicate locks that grow to pages or tables, cause false conflicts.
            enable_seqscan = off
            enable_bitmapscan = off
            max_pred_locks_per_transaction = 1024
            max_pred_locks_per_page = 256
            deadlock_timeout = 100ms
            plan_cache_mode = force_generic_plan
            jit = off
            max_parallel_workers_per_gather = 0
            # Otherwise each conflict is logged.
            log_min_messages = fatal
            """;

    private final String prefix;
    private final Amounts amounts;
    private final Path directory;
    private final Daemons daemons;
    private final String password = UUID.randomUUID().toString();
    private final List<String> launcher = new ArrayList<>();
    private final List<String> servers = new ArrayList<>();
    private final int port;
    private final String title;
    private int schemas;

    /** @param prefix the folder of the programs with a final slash, or nothing to search the PATH */
    PostgresStore(String prefix, Amounts amounts, Path directory) throws Exception {
        this.prefix = prefix;
        this.amounts = amounts;
        this.directory = directory.toAbsolutePath();
        daemons = new Daemons(directory);
        List<Integer> ports = Loopback.freePorts(2);
        port = NetworkDelay.bindPort(ports.get(0));
        try {
            createDirectories();
            start("primary", port);
            start(
                    "standby",
                    ports.get(1),
                    "--primary_conninfo=host=" + Loopback.HOST + " port=" + ports.get(0) + " user=" + USER);
            title = "PostgreSQL " + Waits.untilPresent("the standby is synchronous", this::versionOnceSynchronous);
        } catch (Exception | Error e) {
            close();
            throw e;
        }
    }

    private void createDirectories() throws Exception {
        Files.writeString(directory.resolve("password"), password);
        if (Files.getOwner(directory).getName().equals("root")) {
            // PostgreSQL refuses to run as root.
            daemons.run("chown", "chown", "-R", UNPRIVILEGED_ACCOUNT, directory.toString());
            launcher.addAll(List.of("setpriv", "--reuid=" + UNPRIVILEGED_ACCOUNT, "--regid=65534", "--clear-groups"));
        }
        daemons.run(
                "initdb",
                command(
                        "initdb",
                        "primary",
                        "--username=" + USER,
                        "--pwfile=password",
                        "--auth=scram-sha-256",
                        "--locale=C",
                        "--no-sync"));
        // The warm-up keeps all rows open, and each caller has two connections.
        int connections = Row.PORTABLE.size() * (2 * Cluster.NODES * amounts.callersPerNode() + 1) + 10;
        Path settings = directory.resolve("primary").resolve("postgresql.auto.conf");
        Files.writeString(settings, SETTINGS + "max_connections = " + connections + "\n");
        daemons.run("cp", "cp", "-a", "primary", "standby");
        Path signal = Files.createFile(directory.resolve("standby").resolve("standby.signal"));
        Files.setOwner(signal, Files.getOwner(settings));
    }

    private String[] command(String program, String server, String... options) {
        List<String> words = new ArrayList<>(launcher);
        words.addAll(List.of(prefix + program, "-D", server));
        words.addAll(List.of(options));
        return words.toArray(String[]::new);
    }

    private void start(String server, int serverPort, String... options) throws Exception {
        daemons.start(
                server,
                Map.of("PGPASSWORD", password, "PGPORT", String.valueOf(serverPort)),
                command(PROGRAM, server, options));
        daemons.awaitPort(serverPort);
        servers.add(server);
    }

    private Optional<String> versionOnceSynchronous() throws SQLException {
        try (Connection connection = connect("");
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(
                        "SELECT split_part(current_setting('server_version'), ' ', 1) FROM pg_stat_replication WHERE sync_state = 'sync'")) {
            return row.next() ? Optional.of(row.getString(1)) : Optional.empty();
        } catch (SQLException e) {
            if ("57P03".equals(e.getSQLState())) { // The server is starting.
                return Optional.empty();
            }
            throw e;
        }
    }

    /** Connects to the primary, without the delay. */
    Connection connect(String options) throws SQLException {
        Properties properties = new Properties();
        properties.putAll(Map.of(
                "user",
                USER,
                "password",
                password,
                "options",
                options,
                "prepareThreshold",
                "1",
                "sslmode",
                "disable",
                "gssEncMode",
                "disable",
                "socketTimeout",
                String.valueOf(Waits.LIMIT.toSeconds())));
        return DriverManager.getConnection("jdbc:postgresql://" + Loopback.HOST + ":" + port + "/postgres", properties);
    }

    @Override
    public String title() {
        return title;
    }

    @Override
    public Session open(Row row) throws Exception {
        return open(row.portableWorkload(amounts.scale()));
    }

    private <S extends Record, T> Session open(PortableWorkload<S, T> workload) throws Exception {
        return new Callers<>(workload, client(workload)).asSession(amounts.callersPerNode());
    }

    <S extends Record, T> Client<S, T> client(PortableWorkload<S, T> workload) throws Exception {
        return new PostgresClient<>(this, "load_" + schemas++, workload, Cluster.NODES * amounts.callersPerNode());
    }

    /** A killed server would leave its shared memory behind. */
    @Override
    public void close() throws IOException {
        try (daemons) {
            for (String server : servers.reversed()) {
                daemons.run("pg_ctl", command("pg_ctl", server, "--mode=immediate", "stop"));
            }
        } catch (Exception e) {
            throw new IOException("PostgreSQL did not stop", e);
        }
    }
}
