package io.zab.examples.docs;

import static io.zab.examples.docs.SeatsProcesses.CLASS_PATH;
import static io.zab.examples.docs.SeatsProcesses.TUTORIAL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Arrays;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs the production page's script on jars, as a lone voter, and checks its class-data archive. */
@Tag("long")
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ClassArchiveTest extends ProductionPage {
    private static final int SIGTERM_STATUS = 143;
    private static final int HEADER_BYTES = 4096;
    private static final String UNSHARE = "unshare --map-root-user --mount ";

    private Path jar;
    private boolean readOnly;

    @BeforeEach
    void packageTheService() throws IOException {
        Path dependencies = Files.createDirectories(directory.resolve("target/dependency"));
        String[] entries = CLASS_PATH.split(File.pathSeparator, -1);
        for (int i = 0; i < entries.length; i++) {
            Path entry = Path.of(entries[i]).toAbsolutePath();
            if (Files.isRegularFile(entry)) {
                Files.createSymbolicLink(dependencies.resolve(i + ".jar"), entry);
            } else if (Files.isDirectory(entry) && entry.endsWith("classes")) {
                pack(entry, dependencies.resolve(i + ".jar"));
            }
        }
        jar = directory.resolve("target/seats-1.jar");
        pack(directory.resolve("classes"), jar);
        editSettings("ZAB_JOIN_ONLY=true", "");
        editSettings(",2=.*", "");
    }

    /** JUnit would warn about each link. */
    @AfterEach
    void removeTheLinks() throws Exception {
        run("rm -r target/dependency");
    }

    @Override
    String nodeScript() throws IOException {
        return block("# node.sh");
    }

    @Override
    String launcher(int id) {
        return super.launcher(id) + " -Xlog:class+load:file=loaded::filecount=0";
    }

    @Test
    void archiveOutlivesAKillButNotAJarOfTheSameSizeAndTime() throws Exception {
        assertStarts(false, "booked");
        stopCleanly();
        assertStarts(true, "booked");
        processes.kill(1);
        assertStarts(true, "booked");
        stopCleanly();
        Path old = archive();

        long size = Files.size(jar);
        FileTime time = Files.getLastModifiedTime(jar);
        processes.compile("classes", CLASS_PATH, source -> source.replace("\"booked\"", "\"BOOKED\""), TUTORIAL, PAGE);
        pack(directory.resolve("classes"), jar);
        Files.setLastModifiedTime(jar, time);
        assertThat(jar).hasSize(size);

        assertStarts(false, "BOOKED");
        assertThat(old).doesNotExist();
    }

    @Test
    void archiveIsReplacedAfterTheSameJarIsCopiedAgain() throws Exception {
        assertStarts(false, "booked");
        stopCleanly();

        Files.setLastModifiedTime(
                jar, FileTime.fromMillis(Files.getLastModifiedTime(jar).toMillis() + 60_000));

        assertStarts(false, "booked");
        stopCleanly();
        assertStarts(true, "booked");
    }

    @Test
    void unfinishedArchiveIsReplaced() throws Exception {
        assertStarts(false, "booked");
        Process node = processes.nodes.get(1);
        node.destroy();
        while (node.isAlive() && archives().isEmpty()) {
            Thread.onSpinWait();
        }
        processes.kill(1);
        startReady(1);
        stopCleanly();

        // The kill may have come too late. The JVM writes the header last, so an earlier one leaves zeros there.
        editArchive(bytes -> {
            Arrays.fill(bytes, 0, HEADER_BYTES, (byte) 0);
            return bytes;
        });
        assertStarts(false, "booked");
        stopCleanly();

        editArchive(bytes -> Arrays.copyOf(bytes, bytes.length / 2));
        assertStarts(false, "booked");
        stopCleanly();
        assertStarts(true, "booked");
    }

    @Test
    void nodeServesAndStopsCleanlyWithAReadOnlyCache() throws Exception {
        assumeTrue(run(UNSHARE + "true && echo allowed || true").contains("allowed"), "needs a mount namespace");
        readOnly = true;
        Files.createDirectory(directory.resolve("cache"));

        assertStarts(false, "booked");
        stopCleanly();

        assertThat(archives()).isEmpty();
    }

    @Override
    List<String> shell() {
        String mount = UNSHARE + "sh -c 'mount --bind -o ro cache cache && exec sh \"$@\"' sh \"$@\"";
        return readOnly ? List.of("sh", "-c", "exec " + mount, "sh") : super.shell();
    }

    private void assertStarts(boolean fromArchive, String answer) throws Exception {
        startReady(1);
        assertThat(send(1, "PUT", "/seats/A1/ann").body()).isEqualTo(answer + "\n");
        assertThat(run("grep -h ' SeatsService source: ' loaded"))
                .contains(fromArchive ? "shared objects file" : "seats-1.jar");
    }

    private void stopCleanly() throws Exception {
        stop(1);
        assertThat(processes.nodes.get(1).exitValue()).as(run("tail 1.log")).isEqualTo(SIGTERM_STATUS);
    }

    private List<Path> archives() throws IOException {
        try (Stream<Path> files = Files.list(directory.resolve("cache"))) {
            return files.toList();
        }
    }

    private Path archive() throws IOException {
        assertThat(archives()).hasSize(1);
        return archives().getFirst();
    }

    private void editArchive(UnaryOperator<byte[]> edit) throws IOException {
        Path archive = archive();
        byte[] bytes = Files.readAllBytes(archive);
        Files.delete(archive); // The JVM may have made it read-only.
        Files.write(archive, edit.apply(bytes));
    }

    /** Stores the classes without compression, so that an edit can keep the jar's size. */
    private static void pack(Path classes, Path jar) {
        ToolProvider tool = ToolProvider.findFirst("jar").orElseThrow();
        assertThat(tool.run(System.out, System.err, "-c0f", jar.toString(), "-C", classes.toString(), "."))
                .isZero();
    }
}
