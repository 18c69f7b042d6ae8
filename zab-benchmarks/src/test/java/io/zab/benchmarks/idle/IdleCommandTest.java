package io.zab.benchmarks.idle;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class IdleCommandTest {
    @TempDir
    Path process;

    @Test
    void countsOnlyTheVoluntarySwitchesOfZabsThreads() throws IOException {
        writeThread(1, "zab-a-1-log", 10, 100);
        writeThread(2, "VM Thread", 20, 200);
        Map<Path, Usage> before = Usage.ofThreads(List.of(process));
        writeThread(1, "zab-a-1-log", 13, 150);
        writeThread(2, "VM Thread", 90, 900);
        writeThread(3, "zab-network", 4, 5);

        assertThat(Usage.between(before, Usage.ofThreads(List.of(process)))).isEqualTo(new Usage(7, 55, 755));
    }

    private void writeThread(int id, String name, int switches, int nanos) throws IOException {
        Path thread = Files.createDirectories(process.resolve("task/" + id));
        Files.writeString(thread.resolve("schedstat"), nanos + " 1 2\n");
        Files.write(
                thread.resolve("status"),
                List.of("Name:\t" + name, "nonvoluntary_ctxt_switches:\t99", "voluntary_ctxt_switches:\t" + switches));
    }

    @Test
    @Tag("long")
    @EnabledOnOs(OS.LINUX)
    void measuresAStandaloneNodeAndTheClusterOfEachSystem() {
        StringWriter out = new StringWriter();
        int status = new CommandLine(new IdleCommand())
                .setOut(new PrintWriter(out, true))
                .execute("--warmup=0.1", "--seconds=0.5", "--dir=" + Path.of("target", "smoke-idle"));

        assertThat(status).isZero();
        assertThat(out.toString())
                .contains(
                        "| 1 | unused |",
                        "| 1 | in use |",
                        "| 3 | unused |",
                        "| 3 | in use |",
                        "| zab | ",
                        "| JGroups-raft | ",
                        "| ZooKeeper | ");
    }
}
