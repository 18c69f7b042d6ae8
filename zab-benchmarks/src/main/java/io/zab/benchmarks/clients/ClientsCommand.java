package io.zab.benchmarks.clients;

import io.zab.Codec;
import io.zab.benchmarks.cluster.ClientAccess;
import io.zab.benchmarks.load.Timing;
import io.zab.benchmarks.load.Waits;
import io.zab.benchmarks.support.ChildJvm;
import io.zab.benchmarks.support.DataDirectory;
import io.zab.benchmarks.support.MarkdownTable;
import io.zab.benchmarks.support.Options;
import io.zab.benchmarks.support.Runner;
import io.zab.benchmarks.support.Subcommand;
import io.zab.embedded.Zab;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The {@code clients} command. */
@Command(
        name = "clients",
        description =
                "Measures clients of three servers behind one TCP balancer. Fails if a hold is lost or a run is missed.",
        showDefaultValues = true,
        sortOptions = false)
public final class ClientsCommand extends Subcommand {
    /** Longer than a lease and the cluster's grace after it, so that every lost hold shows. */
    private static final long FAULT_MILLIS = 22_000;

    private static final int MESSAGE_BYTES = 50_000;

    private enum Row {
        FAILOVER,
        IDLE,
        NEIGHBOUR,
        ISOLATION
    }

    @Option(names = "--rows", split = ",", paramLabel = "ROW", description = "Rows to measure.")
    private List<Row> rows = List.of(Row.values());

    @Option(names = "--clients", description = "Clients in the rows failover and idle.")
    private int clients = 1_000;

    @Option(names = "--tls", description = "Encrypt the clients' connections, except in the row isolation.")
    private boolean tls;

    @Option(names = "--warmup", description = "Seconds between the clients' start and a measurement or fault.")
    private double warmup = 10;

    @Option(names = "--seconds", description = "Measured seconds in the rows idle and neighbour.")
    private double seconds = 10;

    @Mixin
    Isolation isolation = new Isolation();

    @Option(names = "--dir", description = "Directory on a real disk for temporary data.")
    private Path directory = Path.of("target", "benchmark-data");

    private final MarkdownTable table = new MarkdownTable(2, "Case | Result");

    @Override
    protected int run(CommandLine commandLine) {
        Options.positive(commandLine, "--clients", clients);
        Timing timing = new Timing(
                Options.duration(commandLine, "--warmup", warmup), Options.duration(commandLine, "--seconds", seconds));
        Duration caseTime = isolation.time(commandLine);
        DataDirectory data = new DataDirectory(commandLine, directory);
        Runner runner = new Runner(commandLine.getErr());
        for (Row row : rows) {
            Consumer<String> progress = text -> runner.log(row.name(), text);
            progress.accept("starting");
            if (row == Row.ISOLATION) {
                isolation.run(runner, data, caseTime);
                continue;
            }
            runner.attempt(
                    row.name(),
                    () -> data.inSubdirectory(root -> {
                        try (Servers servers = new Servers(root, tls);
                                Balancer balancer = servers.newBalancer();
                                Holders holders = new Holders(
                                        balancer, servers.certificate(), row == Row.NEIGHBOUR ? 32 : 1_024, progress)) {
                            switch (row) {
                                case FAILOVER -> failover(servers, balancer, holders, timing, progress);
                                case IDLE -> idle(servers, holders, timing, progress);
                                default -> neighbour(servers, balancer, holders, timing);
                            }
                            return true;
                        }
                    }));
        }
        commandLine
                .getOut()
                .printf("%s; %s%n%s%s", data.describeMachine(), tls ? "TLS" : "plaintext", table, isolation.table());
        return runner.status();
    }

    private void failover(Servers servers, Balancer balancer, Holders holders, Timing timing, Consumer<String> progress)
            throws Exception {
        holders.growTo(clients);
        for (boolean freeze : List.of(true, false)) {
            Thread.sleep(timing.warmUp());
            holders.requireAllHolds();
            long connections = balancer.connections();
            ChildJvm leader = servers.leader();
            if (freeze) {
                leader.pause();
            } else {
                leader.kill();
            }
            progress.accept(
                    "the leader is " + (freeze ? "frozen" : "killed") + "; waiting " + FAULT_MILLIS / 1_000 + " s");
            Thread.sleep(FAULT_MILLIS);
            holders.requireAllHolds();
            table.add(String.format(
                    Locale.ROOT,
                    "The leader is %s under %,d clients | No hold is lost; %,d new connections",
                    freeze ? "frozen" : "killed",
                    clients,
                    balancer.connections() - connections));
            if (freeze) {
                leader.resume();
            }
        }
    }

    private void idle(Servers servers, Holders holders, Timing timing, Consumer<String> progress) throws Exception {
        for (int count : List.of(clients / 10, clients)) {
            holders.growTo(count);
            progress.accept("measuring " + count + " idle clients");
            Thread.sleep(timing.warmUp());
            long zxid = servers.appliedZxid();
            long cpu = servers.cpuNanos();
            Thread.sleep(timing.measured());
            double share =
                    (double) (servers.cpuNanos() - cpu) / timing.measured().toNanos();
            table.add(String.format(
                    Locale.ROOT,
                    "%,d idle clients | %d log writes; %.1f%% of a core per server",
                    count,
                    servers.appliedZxid() - zxid,
                    100 * share));
            holders.requireAllHolds();
        }
    }

    private void neighbour(Servers servers, Balancer balancer, Holders holder, Timing timing) throws Exception {
        holder.growTo(1);
        byte[] value = new byte[MESSAGE_BYTES];
        try (Balancer own = servers.newBalancer();
                Zab neighbour = ClientAccess.connect(own.port(), "neighbour", servers.certificate())) {
            for (int i = 0; i < 200_000_000 / MESSAGE_BYTES; i++) {
                Waits.get(neighbour.queue("backlog-" + i % 4, Codec.bytes()).offer(value));
            }
            long received = balancer.bytesToClients();
            long began = System.nanoTime();
            long sent = 0;
            while (System.nanoTime() - began < timing.measured().toNanos()) {
                Waits.get(neighbour.config().put("busy", value));
                sent += MESSAGE_BYTES;
                TimeUnit.NANOSECONDS.sleep(began + TimeUnit.SECONDS.toNanos(sent) / 5_000_000 - System.nanoTime());
            }
            double nanos = System.nanoTime() - began;
            received = balancer.bytesToClients() - received;
            holder.requireAllHolds();
            table.add(String.format(
                    Locale.ROOT,
                    "One lock in a heap of 32 MiB, beside a neighbour's 200 MB and %.1f MB/s | Receives %.0f bytes per second",
                    1e3 * sent / nanos,
                    1e9 * received / nanos));
        }
    }
}
