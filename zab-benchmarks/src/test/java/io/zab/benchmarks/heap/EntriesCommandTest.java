package io.zab.benchmarks.heap;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

@Tag("long")
class EntriesCommandTest {
    @Test
    void printsATimeAndASizeForBothOrdersOfInserts() {
        StringWriter out = new StringWriter();

        int status = new CommandLine(new EntriesCommand())
                .setOut(new PrintWriter(out, true))
                .execute("--entries=300000", "--seconds=0.1", "--dir=target/smoke-entries");

        assertThat(status).isZero();
        assertThat(out.toString())
                .containsPattern("In ascending order \\| \\d.* \\| \\d")
                .containsPattern("In no order \\| \\d.* \\| \\d");
    }
}
