package io.zab.testkit.internal.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.testkit.TestSize;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** Checks that bugs known from other systems do not occur here, and that each scenario would detect its bug. */
class KnownBugsTest {
    private static final Path ROOT = Path.of("..");
    private static final Pattern ROW = Pattern.compile("\\(([A-Za-z0-9-]+)\\.txt\\)");

    @TempDir
    private Path folder;

    @TestFactory
    Stream<DynamicTest> knownBugDoesNotOccur() throws IOException {
        return KnownBug.all().stream().map(bug -> DynamicTest.dynamicTest(bug.name(), () -> check(bug)));
    }

    private static void check(KnownBug bug) throws IOException {
        if (bug.impossible() != null) {
            assertThat(bug.heldBy()).as("tests or types that prevent the bug").isNotEmpty();
            for (String held : bug.heldBy()) {
                assertThat(exists(held)).as(held).isTrue();
            }
            return;
        }
        String expected = bug.scenarioText();
        String observed = new Scenario(expected).play();
        if (bug.hasCommands() && System.getProperty("scenarios.regenerate") != null) {
            Files.writeString(KnownBug.SCENARIOS.resolve("known-bugs/" + bug.name() + ".txt"), observed);
        } else {
            assertThat(observed).isEqualTo(expected);
        }
    }

    /** Returns whether the type, or {@code Type.method}, exists in any module. */
    private static boolean exists(String name) throws IOException {
        String type = name.replaceAll("\\..*", "");
        String method = name.substring(type.length()).replace(".", "");
        for (String module : List.of("zab-core", "zab-testkit", "zab-transport-netty")) {
            try (Stream<Path> files = Files.walk(ROOT.resolve(module).resolve("src"))) {
                for (Path file :
                        files.filter(path -> path.endsWith(type + ".java")).toList()) {
                    return method.isEmpty() || Files.readString(file).contains(" " + method + "(");
                }
            }
        }
        return false;
    }

    @TestFactory
    @Tag("long")
    Stream<DynamicTest> scenarioKillsItsMutant() throws IOException {
        return KnownBug.all().stream()
                .filter(bug -> bug.impossible() == null)
                .limit(TestSize.of(15, Integer.MAX_VALUE))
                .flatMap(bug -> bug.failsWith().entrySet().stream()
                        .map(mutant -> DynamicTest.dynamicTest(bug.name() + " with " + mutant.getKey(), () -> {
                            Path work = Files.createDirectory(folder.resolve(bug.name() + mutant.getKey()));
                            assertThat(bug.detectorOf(mutant.getKey(), ROOT, work))
                                    .isEqualTo(mutant.getValue());
                        })));
    }

    @Test
    void everyScenarioNamesAMutant() throws IOException {
        assertThat(KnownBug.all())
                .filteredOn(bug -> bug.impossible() == null && bug.failsWith().isEmpty())
                .isEmpty();
    }

    @Test
    void catalogueListsExactlyTheKnownBugFiles() throws IOException {
        Set<String> listed = new TreeSet<>();
        ROW.matcher(Files.readString(KnownBug.SCENARIOS.resolve("known-bugs/README.md")))
                .results()
                .forEach(row -> listed.add(row.group(1)));
        Set<String> expected = new TreeSet<>();
        KnownBug.all().forEach(bug -> expected.add(bug.name()));
        assertThat(listed).isEqualTo(expected);
    }
}
