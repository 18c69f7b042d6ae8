package io.zab.benchmarks.replication;

import io.zab.benchmarks.cluster.Loopback;
import io.zab.benchmarks.support.DataDirectory;
import io.zab.benchmarks.support.Figures;
import io.zab.benchmarks.support.MarkdownTable;
import io.zab.benchmarks.support.Options;
import io.zab.benchmarks.support.Runner;
import io.zab.benchmarks.support.Subcommand;
import io.zab.benchmarks.voter.Layout;
import io.zab.benchmarks.voter.Product;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The {@code restart} command. */
@Command(
        name = "restart",
        description = "Measures a killed follower from its launch until its first write, with and without a class-data"
                + " archive.",
        showDefaultValues = true,
        sortOptions = false)
public final class RestartCommand extends Subcommand {
    private static final List<Product> SYSTEMS = List.of(Product.ZAB, Product.ZOOKEEPER, Product.JGROUPS_NODELAY);
    private static final int VOTERS = 3;

    /** JGroups-raft rejects a member until it has excluded the killed one, which takes a second. */
    private static final Duration DOWN = Duration.ofSeconds(2);

    /** A cluster, its follower's archive, and the milliseconds of the restarts so far. */
    private record Subject(JvmCluster cluster, Path archive, List<Double> without, List<Double> with) {}

    @Option(names = "--repetitions", description = "Restarts per system, with and without the archive.")
    private int repetitions = 7;

    @Option(names = "--dir", description = "Directory on a real disk for temporary data.")
    private Path directory = Path.of("target", "benchmark-data");

    @Override
    protected int run(CommandLine commandLine) throws Exception {
        Options.positive(commandLine, "--repetitions", repetitions);
        DataDirectory data = new DataDirectory(commandLine, directory);
        Runner runner = new Runner(commandLine.getErr());
        MarkdownTable table = data.inSubdirectory(root -> measure(root.toAbsolutePath(), runner));
        commandLine.getOut().printf("%s; --repetitions %d%n%s", data.describeMachine(), repetitions, table);
        return 0;
    }

    private MarkdownTable measure(Path root, Runner runner) throws Exception {
        List<Subject> subjects = new ArrayList<>();
        try {
            for (Product product : SYSTEMS) {
                runner.log(product.label(), "starts, and writes its archive");
                subjects.add(start(product, root));
                writeArchive(subjects.getLast());
            }
            List<Boolean> variants = List.of(false, true);
            for (Runner.Turn<Boolean, Subject> turn : Runner.turns(variants, _ -> subjects, repetitions)) {
                Subject subject = turn.system();
                boolean archived = turn.row();
                // With -Xshare:on, a JVM that cannot use the archive fails.
                List<String> options =
                        archived ? List.of("-Xshare:on", "-XX:SharedArchiveFile=" + subject.archive()) : List.of();
                double millis = restart(subject.cluster(), follower(subject.cluster()), options);
                (archived ? subject.with() : subject.without()).add(millis);
                runner.log(label(subject), Figures.number(millis) + " ms" + (archived ? " with the archive" : ""));
            }
            return table(subjects);
        } finally {
            subjects.forEach(subject -> subject.cluster().close());
        }
    }

    private static Subject start(Product product, Path root) throws Exception {
        Path data = Files.createDirectory(root.resolve(product.toString()));
        Layout layout = new Layout(product, Loopback.freePorts(VOTERS * Layout.PORTS_PER_VOTER), data.toString());
        JvmCluster cluster = JvmCluster.start(layout, VOTERS, _ -> List.of(), List.of());
        return new Subject(cluster, root.resolve(product + ".jsa"), new ArrayList<>(), new ArrayList<>());
    }

    /** Records the classes of one restart. The JVM writes them when it exits. */
    private static void writeArchive(Subject subject) throws Exception {
        JvmCluster cluster = subject.cluster();
        int follower = follower(cluster);
        restart(cluster, follower, List.of("-XX:ArchiveClassesAtExit=" + subject.archive(), "-Xlog:cds*=error"));
        cluster.jvm(follower).process().terminate();
        if (!Files.exists(subject.archive())) {
            throw new IllegalStateException("The JVM has written no class-data archive. Run the benchmarks' jar");
        }
        restart(cluster, follower, List.of());
    }

    /** Never returns the first voter, which also coordinates the views of JGroups. */
    private static int follower(JvmCluster cluster) throws Exception {
        return cluster.awaitLeader().voter() == 2 ? 1 : 2;
    }

    /** Kills a voter, and returns the milliseconds from the launch of its new JVM until it has written. */
    private static double restart(JvmCluster cluster, int voter, List<String> jvmOptions) throws Exception {
        cluster.jvm(voter).close();
        Thread.sleep(DOWN);
        long launched = System.nanoTime();
        cluster.restart(voter, jvmOptions);
        cluster.jvm(voter).writeOnce(voter);
        return (System.nanoTime() - launched) / 1e6;
    }

    private static MarkdownTable table(List<Subject> subjects) {
        MarkdownTable table = new MarkdownTable(1, "System | Without an archive, ms | With one, ms | With / without");
        for (Subject subject : subjects) {
            table.add(
                    label(subject),
                    Figures.spread(subject.without(), Double::doubleValue),
                    Figures.spread(subject.with(), Double::doubleValue),
                    Figures.number(Figures.median(subject.with(), Double::doubleValue)
                            / Figures.median(subject.without(), Double::doubleValue)));
        }
        return table;
    }

    private static String label(Subject subject) {
        return subject.cluster().layout().product().label();
    }
}
