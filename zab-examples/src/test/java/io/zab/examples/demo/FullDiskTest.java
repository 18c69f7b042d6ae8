package io.zab.examples.demo;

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

/** Real processes, one of them on a small disk of its own that somebody else fills to the last byte. Skipped, and told so, where that cannot be had. */
@Timeout(120)
@Tag("long")
class FullDiskTest {
    private static final int VICTIM = 3;

    @TempDir
    Path directory;

    @Test
    void aNodeWithoutRoomEndsWithWordsTheOthersGoOnAndWithRoomItVotesAgain() throws Exception {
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
                    .as("exit status; its last words: %s", nodes.node(VICTIM).lastWords())
                    .isEqualTo(4);
            assertThat(Files.readString(nodes.log(VICTIM)))
                    .contains("reason=STORAGE_FAILED", "No space left on device");
            nodes.put(1, "without-it");

            Files.delete(filling);
            nodes.node(VICTIM).start();
            nodes.awaitCounting(VICTIM);

            // Without it the one that is left would be no quorum.
            nodes.node(2).kill();
            nodes.put(1, "with two");
            assertThat(nodes.local(VICTIM, "without-it")).isEqualTo("without-it");
        }
    }

    /** Memory that is a file system for as long as this is open. Linux, as root. */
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

        /** Returns the file that takes all the room there is. */
        Path fill() throws IOException {
            Path file = folder.resolve("somebody-elses");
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

        /** Null, or what the command said when it failed. */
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
