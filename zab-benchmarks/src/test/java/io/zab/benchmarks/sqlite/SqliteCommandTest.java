package io.zab.benchmarks.sqlite;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.benchmarks.support.Daemons;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class SqliteCommandTest {
    @Test
    @Tag("long")
    void shortRunReportsWritesLookupsAndBothFullCopies() {
        StringWriter out = new StringWriter();
        int status = new CommandLine(new SqliteCommand())
                .setOut(new PrintWriter(out, true))
                .execute("--mib=2", "--warmup=0.1", "--turn-millis=100", "--dir=" + Path.of("target", "smoke-sqlite"));

        System.out.println(out);
        assertThat(status).isZero();
        assertThat(out.toString())
                .contains("| 1 writer", "| 64 writers", "linearizable lookups", "local lookups", "| Empty node")
                .contains(Daemons.isInstalled(Dqlite.PROGRAM) ? "beside dqlite's best |" : "dqlite was skipped");
    }
}
