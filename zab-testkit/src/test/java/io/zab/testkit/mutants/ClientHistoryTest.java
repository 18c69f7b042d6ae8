package io.zab.testkit.mutants;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the public linearizability checker detects stale reads with all cluster invariants disabled. */
@Tag("long")
class ClientHistoryTest {
    private static final Path ROOT = Path.of("..");
    private static final String WITHOUT_INVARIANTS = """

            @ zab-testkit/src/main/java/io/zab/testkit/internal/invariant/cluster/Predicates.java
              public static List<Predicate> all() {
            - return List.of(
            + return true ? List.of() : List.of(
            """;

    @TempDir
    private Path work;

    @Test
    void checkerDetectsStaleReadsWithoutClusterInvariants() throws IOException, InterruptedException {
        String stale = Files.readString(Path.of("mutants/read-run-too-early.txt"));
        Mutant both = Mutant.parse("stale-reads-and-no-invariants", stale + WITHOUT_INVARIANTS);
        String classes = MutatedClasses.compile(ROOT, both, work);

        List<String> output = new ArrayList<>();
        List<String> simulate = List.of(
                "-cp",
                classes,
                "io.zab.testkit.internal.cli.Simulate",
                "--threads=1",
                "--seeds=1..400",
                "--lines=0",
                "--failures=1");
        new Jvm(Path.of("."), simulate)
                .run(
                        line -> {
                            output.add(line);
                            return !line.startsWith("==>");
                        },
                        Duration.ofMinutes(2));

        assertThat(output).anyMatch(line -> line.startsWith("ClientHistory (S27): NOT_LINEARIZABLE"));
        assertThat(output)
                .as("the marked operation that cannot be linearized")
                .anyMatch(line -> line.startsWith("==>"));
    }
}
