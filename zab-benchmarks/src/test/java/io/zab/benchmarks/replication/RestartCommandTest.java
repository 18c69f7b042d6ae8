package io.zab.benchmarks.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.benchmarks.Main;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
@Timeout(600)
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "The follower writes its archive on SIGTERM")
class RestartCommandTest {
    @TempDir
    Path directory;

    @Test
    void measuresEachSystemWithAndWithoutAnArchive() throws Exception {
        Path log = directory.resolve("log");
        Process command = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        classPathOfJars(),
                        Main.class.getName(),
                        "restart",
                        "--repetitions=1",
                        "--dir=" + Path.of("target", "smoke-restart"))
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            assertThat(command.waitFor(9, TimeUnit.MINUTES)).isTrue();
        } finally {
            command.destroyForcibly();
        }

        String output = Files.readString(log);
        assertThat(command.exitValue()).as(output).isZero();
        for (String system : List.of("zab", "ZooKeeper", "JGroups-raft, no delay")) {
            assertThat(output).containsPattern("\\| " + system + "( \\| [\\d,.]+){3} \\|");
        }
    }

    /** An archive takes no classes from folders. */
    private String classPathOfJars() {
        ToolProvider tool = ToolProvider.findFirst("jar").orElseThrow();
        List<String> jars = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            if (Files.isDirectory(Path.of(entry))) {
                jars.add(directory.resolve(jars.size() + ".jar").toString());
                assertThat(tool.run(System.out, System.err, "-c0f", jars.getLast(), "-C", entry, "."))
                        .isZero();
            } else {
                jars.add(entry);
            }
        }
        return String.join(File.pathSeparator, jars);
    }
}
