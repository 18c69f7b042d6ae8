package io.zab.server.program;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.server.ChildJvm;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class DefaultLoggingTest {
    private static final String PROGRAM = """
            class Logs {
                public static void main(String[] file) {
                    if (file.length > 0) {
                        System.setProperty("logback.configurationFile", file[0]);
                    }
                    org.slf4j.LoggerFactory.getLogger("io.zab").info("detail");
                    org.slf4j.LoggerFactory.getLogger("io.zab").warn("warn{}", "ing", new Exception(new Error("cause")));
                    org.slf4j.LoggerFactory.getLogger("io.zab.audit").info("login");
                    org.slf4j.LoggerFactory.getLogger("org.eclipse.jetty.http.HttpParser").warn("forged");
                    org.slf4j.LoggerFactory.getLogger("org.eclipse.jetty.util.HostPort").warn("forged");
                }
            }
            """;

    private static final String CONFIGURATION = """
            <configuration>
              <appender name="OWN" class="ch.qos.logback.core.ConsoleAppender">
                <target>System.err</target>
                <encoder><pattern>own %msg%n</pattern></encoder>
              </appender>
              <root level="INFO"><appender-ref ref="OWN"/></root>
            </configuration>
            """;

    @TempDir
    Path directory;

    @Test
    void logsWarningsAndAuditLinesWithoutAFile() throws Exception {
        assertThat(stderr())
                .contains("WARN  [main] io.zab warning", "Caused by: java.lang.Error: cause", "\tat Logs.main")
                .containsPattern("(?m)^[-0-9]{10}T[:0-9]{8}\\.\\d{3}\\S+ INFO  \\[main] io.zab.audit login$")
                .doesNotContain("detail", "forged");
    }

    @Test
    void namedFileReplacesTheDefaults() throws Exception {
        Path file = Files.writeString(directory.resolve("named.xml"), CONFIGURATION);

        assertThat(stderr(file.toString())).contains("own detail").doesNotContain("[main]", "forged");
    }

    @Test
    void fileOnTheClassPathReplacesTheDefaults() throws Exception {
        Files.writeString(directory.resolve("logback.xml"), CONFIGURATION);

        assertThat(stderr()).contains("own detail").doesNotContain("[main]", "forged");
    }

    /** Runs the program without the test classes, which have a configuration file of their own. */
    private String stderr(String... arguments) throws Exception {
        String classPath = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .filter(entry -> !entry.endsWith("test-classes") && !entry.endsWith("-tests.jar"))
                .collect(Collectors.joining(File.pathSeparator, directory + File.pathSeparator, ""));
        Path source = Files.writeString(directory.resolve("Logs.java"), PROGRAM);
        Path log = directory.resolve("log");
        assertThat(new ChildJvm(classPath, source.toString(), List.of(arguments), log, true).awaitExit())
                .isZero();
        return Files.readString(log);
    }
}
