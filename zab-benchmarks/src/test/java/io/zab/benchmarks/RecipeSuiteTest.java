package io.zab.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.benchmarks.load.Sample;
import io.zab.benchmarks.load.Timing;
import io.zab.benchmarks.support.DataDirectory;
import io.zab.benchmarks.support.Runner;
import io.zab.benchmarks.support.WarmUp;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

class RecipeSuiteTest {
    private static final Timing TIMING = new Timing(Duration.ofSeconds(16), Duration.ofSeconds(1));

    private final Report report = new Report();
    private final List<String> warmUps = new ArrayList<>();

    @TempDir
    Path directory;

    @Test
    void warmsUpAllSystemsFirstAndMeasuresASharedVariantOnce() throws Exception {
        Variant put = variant(RecipeSystem.ZAB, "put", 90);
        List<Comparison> row = List.of(
                new Comparison(Comparison.Kind.THROUGHPUT, "Put", put, variant(RecipeSystem.CURATOR, "Curator", 10)),
                new Comparison(Comparison.Kind.OVERHEAD, "Put", put, variant(RecipeSystem.ZAB, "log", 100)));

        suite(List.of(RecipeSystem.values()), TIMING, 2).run(row, report);

        assertThat(warmUps)
                .containsExactly(
                        "put 0",
                        "Curator 0",
                        "log 0",
                        "put 16",
                        "Curator 16",
                        "log 16",
                        "Curator 16",
                        "log 16",
                        "put 16");
        assertThat(report.markdown())
                .containsSubsequence("Curator", "| 9.00 (9.00 to 9.00) |\n", "Bare log", "| 0.90 (0.90 to 0.90) |\n");
    }

    @Test
    void measuresSingleEventsWithoutAWarmUp() throws Exception {
        Comparison kill = new Comparison(
                Comparison.Kind.EVENT,
                "Kill",
                variant(RecipeSystem.ZAB, "zab", 1),
                variant(RecipeSystem.CURATOR, "Curator", 1));

        suite(List.of(RecipeSystem.values()), TIMING, 2).run(List.of(kill), report);

        assertThat(warmUps).containsExactly("zab 16", "Curator 16", "Curator 16", "zab 16");
    }

    @Test
    void leavesOutALineWithoutASelectedSystem() throws Exception {
        Comparison overhead = new Comparison(
                Comparison.Kind.OVERHEAD,
                "Put",
                variant(RecipeSystem.ZAB, "put", 90),
                variant(RecipeSystem.ZAB, "log", 100));

        suite(List.of(RecipeSystem.CURATOR), TIMING, 1).run(List.of(overhead), report);

        assertThat(report.markdown()).isEmpty();
    }

    @Tag("long")
    @Test
    void measuresThePutBesideTheBareLogWithoutCurator() throws Exception {
        suite(List.of(RecipeSystem.ZAB), new Timing(Duration.ZERO, Duration.ofSeconds(3)), 1)
                .run(Row.CONFIG.comparisons(), report);

        assertThat(report.markdown())
                .contains("| - | - | - | - |\n", "Bare log")
                .containsPattern("\\| [\\d.]+ \\([\\d.]+ to [\\d.]+\\) \\|\n");
    }

    private RecipeSuite suite(List<RecipeSystem> systems, Timing timing, int repetitions) {
        DataDirectory data = new DataDirectory(new CommandLine(CommandSpec.create()), "--dir", directory);
        Runner runner = new Runner(new PrintWriter(Writer.nullWriter()));
        return new RecipeSuite(data, systems, new WarmUp(Duration.ZERO, runner), timing, repetitions, runner);
    }

    private Variant variant(RecipeSystem system, String name, double rate) {
        return new Variant(system, name, (_, timing) -> {
            warmUps.add(name + " " + timing.warmUp().toSeconds());
            return new Sample(rate, 1e6, 1e6);
        });
    }
}
