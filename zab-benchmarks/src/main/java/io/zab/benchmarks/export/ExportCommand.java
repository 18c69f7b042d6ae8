package io.zab.benchmarks.export;

import io.zab.benchmarks.peers.EtcdServers;
import io.zab.benchmarks.support.Daemons;
import io.zab.benchmarks.support.DataDirectory;
import io.zab.benchmarks.support.Figures;
import io.zab.benchmarks.support.MarkdownTable;
import io.zab.benchmarks.support.Options;
import io.zab.benchmarks.support.Runner;
import io.zab.benchmarks.support.Subcommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The command {@code export}. */
@Command(
        name = "export",
        description = "Measures zab map import and export beside etcdctl, a page of entries, and the writers' p99"
                + " during an export. It leaves out etcd unless etcd and etcdctl are on the PATH.",
        showDefaultValues = true,
        sortOptions = false)
public final class ExportCommand extends Subcommand {
    private static final String ETCDCTL = "etcdctl";

    /** About the size of one request of {@code zab map import}. etcd's default of 128 would mostly measure process starts. */
    private static final int PUTS_PER_TRANSACTION = 2_000;

    private static final int TURNS = 3;
    private static final int COMMAND_MINUTES_MAX = 30;

    @Option(names = "--entries", split = ",", paramLabel = "N", description = "The sizes of the map.")
    private List<Integer> sizes = List.of(100_000, 1_000_000);

    @Option(names = "--seconds", description = "The length of each of three turns of writes, with and without exports.")
    private double seconds = 10;

    @Option(names = "--server-jar", description = "The jar of the zab command, or its class path.")
    private String serverJar = Path.of("zab-server", "target", "zab-server.jar").toString();

    @Option(names = "--jvm-option", paramLabel = "OPTION", description = "Replaces the options of the nodes' JVMs.")
    private List<String> jvmOptions = List.of("-Xmx1g");

    @Option(names = "--dir", description = "Directory on a real disk for temporary data.")
    private Path directory = Path.of("target", "benchmark-data");

    private final MarkdownTable table = new MarkdownTable(
            2,
            "Entries | System | First import, entries/s | Later imports | Export, entries/s | Page, ms"
                    + " | Write p99, ms | During exports");

    @Override
    protected int run(CommandLine commandLine) {
        Duration turn = Options.duration(commandLine, "--seconds", seconds);
        sizes.forEach(size -> Options.positive(commandLine, "--entries", size));
        DataDirectory data = new DataDirectory(commandLine, directory);
        Runner runner = new Runner(commandLine.getErr());
        for (int entries : sizes) {
            runner.attempt("zab", () -> table.add(data.inSubdirectory(folder -> measureZab(entries, turn, folder))));
            if (Daemons.isInstalled(EtcdServers.PROGRAM) && Daemons.isInstalled(ETCDCTL)) {
                runner.attempt("etcd", () -> table.add(data.inSubdirectory(folder -> measureEtcd(entries, folder))));
            }
            runner.log(entries + " entries", "done");
        }
        commandLine.getOut().printf("%s; --seconds %s%n%s", data.describeMachine(), seconds, table);
        return runner.status();
    }

    static String keyOf(int entry) {
        return "t" + (100_000_000 + entry);
    }

    private static String valueOf(int entry) {
        return "{\"name\":\"Tenant " + entry + "\",\"quota\":" + entry + ",\"plan\":\"PAID\"}";
    }

    private String[] measureZab(int entries, Duration turn, Path folder) throws Exception {
        Path lines = folder.resolve("in.jsonl");
        Path exported = folder.resolve("out.jsonl");
        Stream<String> all = IntStream.range(0, entries)
                .mapToObj(entry ->
                        "{\"map\":\"tenants\",\"key\":\"" + keyOf(entry) + "\",\"value\":" + valueOf(entry) + "}\n");
        Files.writeString(lines, String.join("", all.toList()));
        try (ZabEntries zab = new ZabEntries(serverJar, folder)) {
            zab.start(jvmOptions);
            time(zab.command("export"), exported);
            double firstSeconds = time(zab.command("import").redirectInput(lines.toFile()), folder.resolve("log"));
            List<Double> importSeconds = new ArrayList<>();
            List<Double> exportSeconds = new ArrayList<>();
            for (int done = 0; done < TURNS; done++) {
                zab.clear();
                importSeconds.add(time(zab.command("import").redirectInput(lines.toFile()), folder.resolve("log")));
                exportSeconds.add(time(zab.command("export"), exported));
                if (Files.mismatch(lines, exported) >= 0) {
                    throw new IOException("The export differs from the import");
                }
            }
            double pageMillis = zab.pageMillis(entries);
            Histogram alone = new Histogram(3);
            Histogram beside = new Histogram(3);
            zab.writeDuringExports(turn.multipliedBy(TURNS), new Histogram(3)); // The warm-up.
            for (int done = 0; done < TURNS; done++) {
                zab.write(turn, alone);
                zab.writeDuringExports(turn, beside);
            }
            return row(
                    entries,
                    "zab",
                    entries / firstSeconds,
                    entries / Figures.median(importSeconds, Double::doubleValue),
                    entries / Figures.median(exportSeconds, Double::doubleValue),
                    pageMillis,
                    alone.getValueAtPercentile(99) / 1e6,
                    beside.getValueAtPercentile(99) / 1e6);
        }
    }

    private static String[] measureEtcd(int entries, Path folder) throws Exception {
        try (Daemons daemons = new Daemons(folder)) {
            List<String> etcd = List.of(EtcdServers.PROGRAM, "--max-txn-ops=" + PUTS_PER_TRANSACTION);
            String url =
                    EtcdServers.url(EtcdServers.start(daemons, Map.of(), etcd).getFirst());
            Path out = folder.resolve("out");
            time(etcdctl(url, "endpoint", "health"), out);
            double importSeconds = 0;
            for (int first = 0; first < entries; first += PUTS_PER_TRANSACTION) {
                StringBuilder puts = new StringBuilder("\n");
                for (int entry = first; entry < Math.min(entries, first + PUTS_PER_TRANSACTION); entry++) {
                    puts.append("put " + keyOf(entry) + " \"" + valueOf(entry).replace("\"", "\\\"") + "\"\n");
                }
                Path transaction = Files.writeString(folder.resolve("txn"), puts.append("\n\n"));
                importSeconds += time(etcdctl(url, "txn").redirectInput(transaction.toFile()), out);
            }
            double exportSeconds = time(etcdctl(url, "get", "--prefix", "t"), out);
            try (Stream<String> lines = Files.lines(out)) {
                if (lines.count() != 2L * entries) {
                    throw new IOException("etcdctl has not printed each key and value");
                }
            }
            return row(entries, "etcd", entries / importSeconds, Double.NaN, entries / exportSeconds);
        }
    }

    private static ProcessBuilder etcdctl(String url, String... arguments) {
        ProcessBuilder command =
                new ProcessBuilder(new ArrayList<>(List.of(ETCDCTL, "--endpoints=" + url, "--command-timeout=10m")));
        command.command().addAll(List.of(arguments));
        command.environment().keySet().retainAll(List.of("PATH"));
        return command;
    }

    /** Returns the seconds of a command, with its start. */
    private static double time(ProcessBuilder command, Path out) throws IOException, InterruptedException {
        long start = System.nanoTime();
        Process process = command.redirectOutput(out.toFile())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try {
            if (!process.waitFor(COMMAND_MINUTES_MAX, TimeUnit.MINUTES) || process.exitValue() != 0) {
                throw new IOException("A command has failed. See its error output");
            }
            return (System.nanoTime() - start) / 1e9;
        } finally {
            process.destroyForcibly();
        }
    }

    private static String[] row(int entries, String system, double... figures) {
        Stream<String> cells = IntStream.range(0, 6)
                .mapToObj(at -> at < figures.length && !Double.isNaN(figures[at]) ? Figures.number(figures[at]) : "");
        return Stream.concat(Stream.of(String.format(Locale.ROOT, "%,d", entries), system), cells)
                .toArray(String[]::new);
    }
}
