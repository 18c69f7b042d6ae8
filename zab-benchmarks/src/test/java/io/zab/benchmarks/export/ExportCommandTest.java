package io.zab.benchmarks.export;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

@Tag("long")
class ExportCommandTest {
    private static final Path SERVER_JAR = Path.of("../zab-server/target/zab-server.jar");

    @Test
    void printsEveryFigureOfZab() {
        assumeTrue(Files.exists(SERVER_JAR), "the server's jar has not been built");
        StringWriter out = new StringWriter();

        int status = new CommandLine(new ExportCommand())
                .setOut(new PrintWriter(out, true))
                .execute(
                        "--entries=2500",
                        "--seconds=0.2",
                        "--server-jar=" + SERVER_JAR,
                        "--jvm-option=-Xmx256m",
                        "--dir=target/smoke-export");

        assertThat(status).isZero();
        assertThat(out.toString()).containsPattern("\\| 2,500 \\| zab( \\| [\\d.,]+){6} \\|");
    }
}
