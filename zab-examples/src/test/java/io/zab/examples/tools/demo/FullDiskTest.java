package io.zab.examples.tools.demo;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs real processes, one of them on a small file system that the test fills completely. Skipped with a message if
 * tmpfs cannot be mounted.
 */
@Timeout(120)
@Tag("long")
class FullDiskTest {
    private static final int VICTIM = 3;

    @TempDir
    Path directory;

    @Test
    void nodeWithFullDiskExitsAndVotesAgainOnceSpaceIsFreed() throws Exception {
        Path data = directory.resolve("node-" + VICTIM).resolve("data");
        try (SmallDisk disk = new SmallDisk(data);
                RealNodes nodes = RealNodes.start(directory)) {
            nodes.put(1, "before");
            Path filling = disk.fill();
            int written = 0;
            while (nodes.node(VICTIM).alive()) {
                nodes.put(1, "more-" + written++);
            }
            assertThat(nodes.node(VICTIM).awaitEnd(0))
                    .as("exit status; end of its log: %s", nodes.node(VICTIM).lastWords())
                    .isEqualTo(4);
            assertThat(Files.readString(nodes.log(VICTIM)))
                    .contains("reason=STORAGE_FAILED", "No space left on device");
            nodes.put(1, "without-it");

            Files.delete(filling);
            nodes.node(VICTIM).start();
            nodes.awaitCounting(VICTIM);

            // After this kill a quorum needs the restarted node.
            nodes.node(2).kill();
            nodes.put(1, "with two");
            assertThat(nodes.local(VICTIM, "without-it")).isEqualTo("without-it");
        }
    }

    /** A tmpfs that is mounted until closed. Needs Linux and root. */
    private static final class SmallDisk implements AutoCloseable {
        private final Path folder;

        SmallDisk(Path folder) throws Exception {
            this.folder = Files.createDirectories(folder);
            String refusal = run("mount", "-t", "tmpfs", "-o", "size=128m", "zab-small-disk", folder.toString());
            if (refusal != null) {
                System.out.println("SKIPPED(tmpfs): " + refusal);
                Assumptions.abort("SKIPPED(tmpfs): " + refusal);
            }
        }

        /** Fills the disk and returns the file that takes up the space. */
        Path fill() throws IOException {
            Path file = folder.resolve("filler");
            try (OutputStream out = Files.newOutputStream(file)) {
                while (true) {
                    out.write(new byte[4096]);
                }
            } catch (IOException full) {
                assertThat(full).hasMessageContaining("No space left on device");
                return file;
            }
        }

        @Override
        public void close() throws Exception {
            assertThat(run("umount", folder.toString())).isNull();
        }

        /** Runs a command. Returns null on success, otherwise its output. */
        private static String run(String... command) throws IOException, InterruptedException {
            Process process;
            try {
                process = new ProcessBuilder(command).redirectErrorStream(true).start();
            } catch (IOException missing) {
                return missing.getMessage();
            }
            String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return process.waitFor() == 0 ? null : command[0] + ": " + said.trim();
        }
    }
}
