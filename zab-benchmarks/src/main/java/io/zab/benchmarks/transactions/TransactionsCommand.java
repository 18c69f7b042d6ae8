package io.zab.benchmarks.transactions;

import io.zab.benchmarks.peers.EtcdServers;
import io.zab.benchmarks.support.Daemons;
import io.zab.benchmarks.support.DataDirectory;
import io.zab.benchmarks.support.NetworkDelay;
import io.zab.benchmarks.support.Options;
import io.zab.benchmarks.support.Runner;
import io.zab.benchmarks.support.Subcommand;
import io.zab.benchmarks.support.WarmUp;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Visibility;
import picocli.CommandLine.Option;

/** The {@code transactions} command. The tables go to standard output and progress to standard error. */
@Command(
        name = "transactions",
        description = "Measures standard transactions on a record, beside a state machine, PostgreSQL and etcd.",
        showDefaultValues = true,
        sortOptions = false,
        footer = "%nThe exit status is 1 if a transaction or the check of a load's data fails.")
public final class TransactionsCommand extends Subcommand {
    private static final List<String> HEAP = List.of("-Xms1g", "-Xmx3g");

    @Option(
            names = "--rows",
            split = ",",
            paramLabel = "ROW",
            description = "Rows to measure: ${COMPLETION-CANDIDATES}.")
    private List<Row> rows = Row.PORTABLE;

    @Option(names = "--systems", split = ",", paramLabel = "SYSTEM", description = "Systems to measure.")
    private List<Contender> systems = List.of(Contender.values());

    @Option(
            names = "--round-trips",
            split = ",",
            paramLabel = "MS",
            description =
                    "Milliseconds added to a round trip between replicas. Each row runs with each, and the warm-up with the first.")
    private List<Double> roundTripMillis = List.of(2.0, 0.0);

    @Option(names = "--callers", description = "Callers for each of the three nodes.")
    private int callers = 8;

    @Option(names = "--scale", description = "The factor of the initial data.")
    private int scale = 1;

    @Option(names = "--seconds", description = "Measured seconds per load and repetition.")
    private double seconds = 3;

    @Option(names = "--repetitions", description = "Measurements per load.")
    private int repetitions = 3;

    @Option(
            names = "--warmup",
            description = "The most seconds of load until the rates of zab's JVMs are steady. 0 skips it.")
    private double warmup = 120;

    @Option(names = "--peer-warmup", description = "The same for PostgreSQL and for etcd, with their clients.")
    private double peerWarmup = 30;

    @Option(names = "--ramp", description = "Seconds of load on a row's new data before it is measured.")
    private double ramp = 2;

    @Option(
            names = "--postgresql",
            paramLabel = "FOLDER",
            showDefaultValue = Visibility.NEVER,
            description = "The folder that has postgres, initdb and pg_ctl. The default is the PATH.")
    private @Nullable Path postgresql;

    @Option(
            names = "--etcd",
            paramLabel = "FOLDER",
            showDefaultValue = Visibility.NEVER,
            description = "The folder that has etcd. The default is the PATH.")
    private @Nullable Path etcd;

    @Option(
            names = "--jvm-option",
            paramLabel = "OPTION",
            showDefaultValue = Visibility.NEVER,
            description = "An option for zab's JVMs, after -Xms1g -Xmx3g. May be repeated.")
    private List<String> jvmOptions = List.of();

    @Option(names = "--dir", description = "Directory on a real disk for temporary data.")
    private Path directory = Path.of("target", "benchmark-data");

    @Override
    protected int run(CommandLine commandLine) throws Exception {
        List<Duration> roundTrips = roundTripMillis.stream()
                .distinct()
                .map(millis -> NetworkDelay.roundTrip(commandLine, "--round-trips", millis))
                .toList();
        Amounts amounts = new Amounts(
                Options.positive(commandLine, "--scale", scale), Options.positive(commandLine, "--callers", callers));
        TransactionSuite.Plan plan = new TransactionSuite.Plan(
                Options.duration(commandLine, "--ramp", ramp),
                Options.duration(commandLine, "--seconds", seconds),
                Options.positive(commandLine, "--repetitions", repetitions));
        Runner runner = new Runner(commandLine.getErr());
        Optional<WarmUp> zabWarmUp = warmUp(commandLine, "--warmup", warmup, runner);
        Optional<WarmUp> peerWarmUp = warmUp(commandLine, "--peer-warmup", peerWarmup, runner);
        DataDirectory data = new DataDirectory(commandLine, directory);
        PrintWriter out = commandLine.getOut();
        out.printf(
                "%s; --callers %d --scale %d --seconds %s --repetitions %d --warmup %s --peer-warmup %s --ramp %s%n",
                data.describeMachine(), callers, scale, seconds, repetitions, warmup, peerWarmup, ramp);
        List<Contender> selected = installedSystems(out);
        TransactionTables tables = new TransactionTables();
        try (ZabHosts hosts =
                new ZabHosts(Stream.concat(HEAP.stream(), jvmOptions.stream()).toList())) {
            for (Duration roundTrip : roundTrips) {
                NetworkDelay.use(roundTrip);
                data.inSubdirectory(root -> {
                    Map<Contender, Store> stores = new EnumMap<>(Contender.class);
                    for (Contender system : selected) {
                        runner.attempt(
                                system.toString(),
                                () -> stores.put(system, start(system, hosts, amounts, roundTrip, root)));
                    }
                    var suite = new TransactionSuite(
                            stores, rows.stream().distinct().toList(), roundTrip, runner);
                    if (roundTrip.equals(roundTrips.getFirst())) {
                        zabWarmUp.ifPresent(
                                each -> suite.warmUp("zab", List.of(Contender.RECORD, Contender.MACHINE), each));
                        peerWarmUp.ifPresent(each -> suite.warmUp("postgresql", List.of(Contender.POSTGRESQL), each));
                        peerWarmUp.ifPresent(each -> suite.warmUp("etcd", List.of(Contender.ETCD), each));
                    }
                    suite.measure(plan, tables);
                    stores.forEach((system, store) -> runner.attempt(system.toString(), store::close));
                    return true;
                });
            }
        } finally {
            NetworkDelay.use(Duration.ZERO);
            out.printf(
                            "%s",
                            tables.markdown()
                                    + zabWarmUp.map(WarmUp::notes).orElse("")
                                    + peerWarmUp.map(WarmUp::notes).orElse("").replace("--warmup", "--peer-warmup"))
                    .flush();
        }
        return runner.status();
    }

    private static Optional<WarmUp> warmUp(CommandLine commandLine, String option, double seconds, Runner runner) {
        return seconds == 0
                ? Optional.empty()
                : Optional.of(new WarmUp(Options.duration(commandLine, option, seconds), runner));
    }

    /** Returns the systems that have a row to run, and reports those that are not installed. */
    private List<Contender> installedSystems(PrintWriter out) {
        List<Contender> installed = new ArrayList<>();
        for (Contender system : Contender.values()) {
            if (systems.contains(system) && rows.stream().anyMatch(row -> row.runsOn(system))) {
                String program =
                        prefixOf(system) + (system == Contender.ETCD ? EtcdServers.PROGRAM : PostgresStore.PROGRAM);
                if (system.isZab() || Daemons.isInstalled(program)) {
                    installed.add(system);
                } else {
                    out.printf(
                            "%nSkipped %s, because %s is not installed. Name its folder with --%1$s.%n",
                            system, program);
                }
            }
        }
        return installed;
    }

    private String prefixOf(Contender system) {
        Path folder = system == Contender.ETCD ? etcd : postgresql;
        return folder == null ? "" : folder.toAbsolutePath() + "/";
    }

    private Store start(Contender system, ZabHosts hosts, Amounts amounts, Duration roundTrip, Path root)
            throws Exception {
        return switch (system) {
            case RECORD, MACHINE -> new ZabStore(system, hosts, amounts, roundTrip, root);
            case ETCD -> new EtcdStore(prefixOf(system), amounts, Files.createTempDirectory(root, "etcd-"));
            case POSTGRESQL -> {
                // The servers may run under another account, which must reach their folder.
                Files.setPosixFilePermissions(root, PosixFilePermissions.fromString("rwx--x--x"));
                yield new PostgresStore(prefixOf(system), amounts, Files.createTempDirectory(root, "postgresql-"));
            }
        };
    }
}
