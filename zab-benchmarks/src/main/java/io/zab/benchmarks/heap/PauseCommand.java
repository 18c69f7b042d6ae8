package io.zab.benchmarks.heap;

import com.google.gson.Gson;
import io.zab.benchmarks.heap.PauseNode.Round;
import io.zab.benchmarks.support.ChildJvm;
import io.zab.benchmarks.support.DataDirectory;
import io.zab.benchmarks.support.Figures;
import io.zab.benchmarks.support.MarkdownTable;
import io.zab.benchmarks.support.Options;
import io.zab.benchmarks.support.Subcommand;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The {@code pause} command. It runs a {@link PauseNode} for each size and form of the state. */
@Command(
        name = "pause",
        description = "Measures the longest write during a snapshot, with a copied map, an immutable one and a record.",
        showDefaultValues = true)
public final class PauseCommand extends Subcommand {

    @Option(names = "--entries", split = ",", description = "The sizes of the map.")
    private List<Integer> entries = List.of(1_000_000, 5_000_000);

    @Option(names = "--forms", split = ",", paramLabel = "FORM", description = "The forms of the state.")
    private List<Form> forms = List.of(Form.values());

    @Option(names = "--snapshots", description = "The number of snapshots for each row.")
    private int snapshots = 7;

    @Option(names = "--jvm-option", description = "An option of the node's JVM. Any use replaces all defaults.")
    private List<String> jvmOptions = List.of("-Xms3g", "-Xmx3g", "-XX:+UseG1GC");

    @Option(names = "--dir", description = "Directory on a real disk for temporary data.")
    private Path directory = Path.of("target", "benchmark-data");

    @Override
    protected int run(CommandLine commandLine) throws Exception {
        Options.positive(commandLine, "--snapshots", snapshots);
        entries.forEach(size -> Options.positive(commandLine, "--entries", size));
        DataDirectory data = new DataDirectory(commandLine, directory);
        MarkdownTable table = new MarkdownTable(
                2,
                "Entries | Form | Longest write, ms | Garbage collection in that write, ms | Longest write after the snapshot, ms | Snapshot, ms | Heap per entry, bytes");
        for (int size : entries) {
            for (Form form : forms) {
                PauseNode.Result result = data.inSubdirectory(folder -> measure(form, size, folder));
                List<Round> rounds = result.rounds();
                table.add(
                        String.format(Locale.ROOT, "%,d", size),
                        form.toString(),
                        Figures.spread(rounds, round -> round.during().millis()),
                        Figures.spread(rounds, round -> round.during().collectionMillis()),
                        Figures.spread(rounds, round -> round.without().millis()),
                        Figures.number(Figures.median(rounds, Round::snapshotMillis)),
                        Figures.number((double) result.heapBytes() / size));
            }
        }
        commandLine.getOut().printf("%s%n%n%s", data.describeMachine(), table).flush();
        return 0;
    }

    private PauseNode.Result measure(Form form, int size, Path folder) throws Exception {
        List<String> arguments =
                List.of(form.name(), String.valueOf(size), String.valueOf(snapshots), folder.toString());
        try (ChildJvm node = new ChildJvm(jvmOptions, PauseNode.class, arguments)) {
            return new Gson().fromJson(node.receive(PauseNode.DEADLINE), PauseNode.Result.class);
        }
    }
}
