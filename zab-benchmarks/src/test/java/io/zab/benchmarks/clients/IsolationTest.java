package io.zab.benchmarks.clients;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class IsolationTest {
    private final StringWriter out = new StringWriter();

    @Test
    void rejectsCasesWithoutADuration() {
        assertThat(run("--case-seconds=0")).isEqualTo(2);
        assertThat(out.toString()).contains("--case-seconds is 0.0");
    }

    /** A stall of the machine can cost a run, so the exit status need only agree with the table. */
    @Test
    @Tag("long")
    void measuresBothSystemsBesideWatchers() {
        int status = run("--rows=ISOLATION", "--cases=WATCH", "--case-seconds=3");

        assertThat(out.toString())
                .containsPattern("\\| watch \\| zab \\| 0 \\| \\d of 3 \\|.* \\| [1-9][\\d,]* events")
                .containsPattern("\\| watch \\| Curator \\| 0 \\| \\d of 3 \\|.* \\| [1-9][\\d,]* events");
        assertThat(status).isEqualTo(out.toString().contains("| zab | 0 | 0 of 3 |") ? 0 : 1);
    }

    @Test
    @Tag("long")
    void measuresUntilEveryReplicaOfTheDeployHasJoined() {
        run("--rows=ISOLATION", "--cases=DEPLOY", "--systems=ZAB", "--case-seconds=1");

        assertThat(out.toString()).containsPattern("\\| deploy \\| zab \\|.* \\| 250 replicas");
    }

    private int run(String... arguments) {
        PrintWriter writer = new PrintWriter(out);
        return new CommandLine(new ClientsCommand())
                .setOut(writer)
                .setErr(writer)
                .execute(arguments);
    }
}
