package io.zab.benchmarks.heap;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

@Tag("integration")
class PauseCommandTest {
    @Test
    void printsOneRowForEachForm() {
        StringWriter out = new StringWriter();

        int status = new CommandLine(new PauseCommand())
                .setOut(new PrintWriter(out, true))
                .execute("--entries=2500", "--snapshots=2", "--jvm-option=-Xmx256m", "--dir=target/smoke-pause");

        assertThat(status).isZero();
        assertThat(out.toString()).contains("| 2,500 | copying | ", "| 2,500 | immutable | ", "| 2,500 | record | ");
    }
}
