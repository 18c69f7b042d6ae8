package io.zab.testkit.internal.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** Runs every scenario. With {@code -Dscenarios.regenerate} it overwrites the expected output, for review as a diff. */
class ScenarioTest {
    private static final Path SCENARIOS = Path.of("src/test/resources/scenarios");

    @TestFactory
    List<DynamicTest> scenarioProducesItsRecordedOutput() throws IOException {
        try (Stream<Path> files = Files.list(SCENARIOS)) {
            return files.filter(file -> file.toString().endsWith(".txt"))
                    .sorted()
                    .map(file -> DynamicTest.dynamicTest(file.getFileName().toString(), () -> play(file)))
                    .toList();
        }
    }

    private static void play(Path file) throws IOException {
        String expected = Files.readString(file);
        String observed = new Scenario(expected).play();
        if (System.getProperty("scenarios.regenerate") != null) {
            Files.writeString(file, observed);
        } else {
            assertThat(observed).isEqualTo(expected);
        }
    }
}
