package io.zab.examples.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.recipes.Coordination;
import io.zab.recipes.Hold;
import io.zab.testkit.cluster.TestCluster;
import io.zab.testkit.cluster.ZabCluster;
import java.io.BufferedReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the examples in the README. */
@Timeout(120)
@Tag("integration")
class ReadmeTest {
    @Test
    void firstServiceLocksRunsItsJobConsumesAndEndsOnEnter(@TempDir Path directory) throws Exception {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        Process process = new ProcessBuilder(
                        java,
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        FirstService.class.getName())
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        try (BufferedReader out = process.inputReader(StandardCharsets.UTF_8)) {
            List<String> lines = out.lines()
                    .filter(line -> line.startsWith("billing with token ") || line.startsWith("sending report of "))
                    .limit(3)
                    .toList();
            assertThat(lines)
                    .hasSize(3)
                    .doesNotHaveDuplicates()
                    .first()
                    .asString()
                    .startsWith("billing");

            process.getOutputStream().write('\n');
            process.getOutputStream().flush();

            assertThat(process.waitFor()).isZero();
        } finally {
            process.destroyForcibly();
        }
    }

    @Test
    @ZabCluster
    void lockMovesWhenItsHolderIsKilled(TestCluster<Coordination> cluster) throws Exception {
        Hold first = cluster.get(1).lock("billing").acquireBlocking();
        cluster.kill(1);
        Hold second = cluster.get(2).lock("billing").acquireBlocking();
        assertThat(second.token()).isGreaterThan(first.token());
    }
}
