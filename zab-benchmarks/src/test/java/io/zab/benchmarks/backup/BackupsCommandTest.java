package io.zab.benchmarks.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

@Tag("long")
class BackupsCommandTest {
    @Test
    void measuresTheWritesAndLoadsTheSameState() {
        StringWriter out = new StringWriter();
        int status = new CommandLine(new BackupsCommand())
                .setOut(new PrintWriter(out, true))
                .execute(
                        "--seconds=0.1",
                        "--repetitions=1",
                        "--megabytes=1",
                        "--dir=" + Path.of("target", "smoke-backups"));

        assertThat(status).isZero();
        assertThat(out.toString()).contains("With / without", "Written / loaded");
    }
}
