package io.zab.benchmarks.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import picocli.CommandLine;

class RocksCommandTest {
    @Test
    @Tag("long")
    @EnabledOnOs(OS.LINUX)
    void onlyAnEmptyNodeCausesAnExport() {
        StringWriter out = new StringWriter();
        int status = new CommandLine(new RocksCommand())
                .setOut(new PrintWriter(out, true))
                .execute("--mib=2", "--turns=1", "--warmup=0.1", "--dir=" + Path.of("target", "smoke-rocksdb"));

        assertThat(status).isZero();
        assertThat(out.toString())
                .contains(
                        "| 2 MiB: exports in both rolling restarts | 0 |",
                        "| 8 MiB: exports in both rolling restarts | 0 |",
                        "| 256 in flight at the leader: on disk / plain |",
                        "| After a kill: time until ready, 8 MiB / 2 MiB |",
                        "| Empty node: exports | 1 |",
                        "| Empty node: lost locks | 0 |");
    }

    @Test
    @Tag("long")
    @EnabledOnOs(OS.LINUX)
    void eachKindOfCopyIsMadeOnceAndAQueryCostsNoLock() {
        StringWriter out = new StringWriter();
        int status = new CommandLine(new RocksCommand())
                .setOut(new PrintWriter(out, true))
                .execute("--copies", "--turns=2", "--mib=2", "--dir=" + Path.of("target", "smoke-rocksdb"));

        assertThat(status).isZero();
        assertThat(out.toString())
                .contains(
                        "| By rows: exports | 1 (1 to 1) |",
                        "| By files: exports | 1 (1 to 1) |",
                        "| Time by files / cp |",
                        "| Query: lost locks | 0 |");
    }
}
