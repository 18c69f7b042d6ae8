package io.zab.transport.netty;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.testkit.transport.FreePorts;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs nodes with default settings in processes that have little memory. Direct memory is capped at 4 MiB, so that the
 * documented 10 MiB leave room for larger clusters.
 */
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("long")
class SmallMemoryTest {
    private static final int MIB = 1 << 20;

    @TempDir
    Path directory;

    private final List<Process> processes = new CopyOnWriteArrayList<>();

    @AfterEach
    void killProcesses() throws InterruptedException {
        for (Process process : processes) {
            process.destroyForcibly().waitFor();
        }
    }

    /** The third node has a larger default budget, and so larger limits, than the others. */
    @Test
    void nodesWithSmallAndLargeHeapsSurviveTenfoldOverload() throws Exception {
        String peers = peers(3);
        for (int id = 1; id <= 3; id++) {
            start(id < 3 ? "-Xmx128m" : "-Xmx1g", id, peers, MIB, "70x" + MIB, "12000x8");
        }
        assertAllEndWell();
    }

    @Test
    void restartsWithPayloadLargerThanDirectMemory() throws Exception {
        start("-Xmx1g", 1, peers(1), 12 * MIB, "1x" + 12 * MIB);
        assertAllEndWell();
    }

    private static String peers(int count) {
        StringJoiner peers = new StringJoiner(",");
        FreePorts.addresses(count)
                .forEach((id, address) -> peers.add(id + "=" + address.host() + ":" + address.port()));
        return peers.toString();
    }

    private void start(String heap, int id, String peers, int payloadBytesMax, String... loads) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                heap,
                "-XX:+UseG1GC",
                "-XX:MaxDirectMemorySize=4M",
                "-XX:+DisableExplicitGC",
                "-XX:+ExitOnOutOfMemoryError",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                OverloadedNode.class.getName(),
                Integer.toString(id),
                peers,
                directory.resolve("node" + id).toString(),
                Integer.toString(payloadBytesMax)));
        command.addAll(List.of(loads));
        processes.add(
                new ProcessBuilder(command).redirectError(log(id).toFile()).start());
    }

    private Path log(int id) {
        return directory.resolve("log" + id);
    }

    private void assertAllEndWell() throws Exception {
        for (int id = 1; id <= processes.size(); id++) {
            BufferedReader output = processes.get(id - 1).inputReader(StandardCharsets.UTF_8);
            String line = output.readLine();
            assertThat(line).as("%s", Files.readString(log(id))).isEqualTo(OverloadedNode.DONE);
        }
        for (Process process : processes) {
            process.getOutputStream().close();
        }
        for (int id = 1; id <= processes.size(); id++) {
            int status = processes.get(id - 1).waitFor();
            String log = Files.readString(log(id));
            assertThat(status).as("%s", log).isZero();
            assertThat(log).doesNotContain("OutOfMemoryError", "OutOfDirectMemoryError");
        }
    }
}
