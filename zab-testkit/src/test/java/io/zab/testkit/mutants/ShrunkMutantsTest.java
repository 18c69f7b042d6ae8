package io.zab.testkit.mutants;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.testkit.TestSize;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that a failing run of thousands of events shrinks to a short trace with the same failure. */
@Tag("long")
class ShrunkMutantsTest {
    private static final Path ROOT = Path.of("..");
    /** Long enough for every shrink to finish. The result of an interrupted shrink depends on the machine. */
    private static final int SECONDS = 200;
    /** About a minute, in a machine-independent unit: one run takes 10 to 35 ms on a busy machine. */
    private static final long RUNS_MAX = 1_700;
    /** The number of faults that fit into a 60-line trace together with their effects. */
    private static final long FAULTS_MAX = 30;

    @TempDir
    private Path work;

    static Stream<String> mutants() {
        return Stream.of(
                        "ack-before-sync",
                        "truncation-skipped",
                        "adoption-skipped",
                        "log-not-synced",
                        "settled-without-own-apply")
                .limit(TestSize.of(1, 5));
    }

    @ParameterizedTest
    @MethodSource("mutants")
    void failingSeedShrinksToSixtyLinesWithTheSameFailure(String name) throws IOException, InterruptedException {
        Mutant mutant = Mutant.all(Path.of("mutants")).stream()
                .filter(each -> each.name().equals(name))
                .findFirst()
                .orElseThrow();
        String classes = MutatedClasses.compile(ROOT, mutant, work);

        List<String> output = simulate(classes, "--seeds=1..300", "--shrink=" + SECONDS);

        int options = output.indexOf(output.stream()
                .filter(line -> line.startsWith("  faults every"))
                .findFirst()
                .orElse(""));
        int broken = first(output, "[A-Za-z]+ \\(.*\\): .*", options);
        assertThat(broken).as(String.join("\n", output)).isPositive();
        assertThat(broken - options - 1).as("trace lines").isBetween(10, 60);

        String figures = output.get(first(output, "shrunk: .*", broken));
        List<Long> events = numbersOf("events", figures);
        List<Long> faults = numbersOf("faults", figures);
        assertThat(events.get(1)).as(figures).isLessThan(events.get(0));
        assertThat(faults.get(1)).as(figures).isLessThanOrEqualTo(Math.min(FAULTS_MAX, faults.get(0) / 2));
        assertThat(numbersOf("runs", figures).get(0)).as(figures).isLessThanOrEqualTo(RUNS_MAX);

        String replay = output.get(first(output, "replay with: .*", broken));
        List<String> again = simulate(
                classes, replay.substring(replay.indexOf(" --seed=") + 1).split(" "));
        assertThat(again).contains(output.get(broken));
    }

    private static List<Long> numbersOf(String what, String figures) {
        return Pattern.compile("(\\d+) " + what)
                .matcher(figures)
                .results()
                .map(found -> Long.valueOf(found.group(1)))
                .toList();
    }

    private static int first(List<String> lines, String pattern, int from) {
        for (int i = from; i < lines.size(); i++) {
            if (lines.get(i).matches(pattern)) {
                return i;
            }
        }
        return -1;
    }

    private static List<String> simulate(String classes, String... options) throws IOException, InterruptedException {
        List<String> arguments =
                new ArrayList<>(List.of("-cp", classes, "io.zab.testkit.internal.cli.Simulate", "--threads=1"));
        arguments.addAll(List.of(options));
        List<String> lines = new ArrayList<>();
        new Jvm(Path.of("."), arguments)
                .run(
                        line -> {
                            lines.add(line);
                            return !line.startsWith("  the whole run");
                        },
                        Duration.ofMinutes(5));
        return lines;
    }
}
