package io.zab.benchmarks.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class JobsCommandTest {
    private final StringWriter out = new StringWriter();

    @ParameterizedTest
    @ValueSource(strings = {"--runs", "--jobs", "--bytes", "--repetitions"})
    void rejectsAnOptionOfZero(String option) {
        assertThat(run(option + "=0")).isEqualTo(2);
        assertThat(out.toString()).contains(option + " is 0. Use at least 1");
    }

    @Test
    @Tag("long")
    void measuresBothRows() {
        int status = run("--nodes=STANDALONE", "--writers=PUT", "--bytes=8", "--runs=1", "--jobs=2", "--repetitions=1");

        assertThat(status).as(out.toString()).isZero();
        assertThat(out.toString()).contains("| standalone | put | 8 |", " of 1 |", "| 20 |", "as long to register");
    }

    private int run(String... arguments) {
        PrintWriter writer = new PrintWriter(out);
        return new CommandLine(new JobsCommand()).setOut(writer).setErr(writer).execute(arguments);
    }
}
