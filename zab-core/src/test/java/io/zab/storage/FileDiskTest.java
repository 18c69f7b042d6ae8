package io.zab.storage;

import static io.zab.storage.Histories.all;
import static io.zab.storage.Histories.append;
import static io.zab.storage.Histories.batch;
import static io.zab.storage.Histories.epoch;
import static io.zab.storage.Histories.open;
import static io.zab.storage.Histories.promise;
import static io.zab.storage.Histories.z;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.DataDirectoryException;
import io.zab.Jvms;
import io.zab.Zxid;
import io.zab.message.Batch;
import io.zab.message.EpochEnds;
import io.zab.message.SnapshotHeader;
import io.zab.message.StoreOp;
import io.zab.storage.disk.FileDisk;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

@Tag("integration")
class FileDiskTest {
    @TempDir
    private Path temporary;

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs POSIX permissions")
    void createsOwnerOnlyDirectoryAndReopensIt() throws IOException {
        Path directory = temporary.resolve("deep/data");
        List<Batch> batches;
        try (DiskStore store = open(new FileDisk(directory))) {
            promise(store, 1);
            batches = append(store, epoch(Zxid.NONE, 1), batch(z(1, 0)), batch(z(1, 1)));
        }
        try (DiskStore store = open(new FileDisk(directory))) {
            assertThat(all(store, Zxid.NONE)).isEqualTo(batches);
        }
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.toList()) {
                String expected = Files.isDirectory(file) ? "rwx------" : "rw-------";
                assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                        .as(file.toString())
                        .isEqualTo(expected);
            }
        }
    }

    /** Regression test for a bug found by the operator-error simulation on a disk that lost synced writes. */
    @Test
    void recreatesMissingSnapshotsFolder() throws IOException {
        // Regression, found by the simulator: without the folder, a node could never write or receive a snapshot.
        try (DiskStore store = open(new FileDisk(temporary))) {
            promise(store, 1);
        }
        Files.delete(temporary.resolve("snapshots"));

        try (DiskStore store = open(new FileDisk(temporary))) {
            assertThat(store.recovered().promise().epoch()).isOne();
            append(store, epoch(Zxid.NONE, 1));
            store.writeSnapshot(new SnapshotHeader(z(1, 0), EpochEnds.of(z(1, 0), 0), List.of(), List.of()))
                    .close();
            store.perform(new StoreOp.PublishSnapshot(z(1, 0), Zxid.NONE));
            assertThat(temporary.resolve("snapshots")).isNotEmptyDirectory();
        }
    }

    @Test
    void storesBatchInLogByteForByte() throws IOException {
        Batch batch = batch(z(1, 0), 3, 50);
        try (DiskStore store = open(new FileDisk(temporary))) {
            promise(store, 1);
            append(store, epoch(Zxid.NONE, 1), batch);
        }
        Path segment;
        try (Stream<Path> files = Files.list(temporary.resolve("log"))) {
            segment = files.findFirst().orElseThrow();
        }
        byte[] bytes = Files.readAllBytes(segment);
        int second = 512 + GroupHeader.BYTES;
        assertThat(ByteBuffer.wrap(bytes, second, batch.lengthBytes())).isEqualTo(batch.bytes());
    }

    @Test
    void rejectsSecondNodeInSameProcessAndKeepsLock() throws IOException {
        try (DiskStore first = open(new FileDisk(temporary))) {
            for (int i = 0; i < 2; i++) {
                assertThatThrownBy(() -> open(new FileDisk(temporary)))
                        .isInstanceOf(DataDirectoryException.class)
                        .hasMessageContaining(temporary.toString())
                        .hasMessageContaining("another node of this process");
            }
            assertThatThrownBy(() -> Inspection.of(temporary)).isInstanceOf(DataDirectoryException.class);
            promise(first, 1);
        }
        open(new FileDisk(temporary)).close();
    }

    @Test
    void rejectsDirectoryLockedByAnotherProcessNamingTheOwner() throws IOException, InterruptedException {
        open(new FileDisk(temporary)).close();
        Process holder = holder(ProcessBuilder.Redirect.INHERIT);
        try {
            BufferedReader out =
                    new BufferedReader(new InputStreamReader(holder.getInputStream(), StandardCharsets.UTF_8));
            assertThat(out.readLine()).isEqualTo("locked");
            assertThatThrownBy(() -> open(new FileDisk(temporary)))
                    .isInstanceOf(DataDirectoryException.class)
                    .hasMessageContaining("in use by the holder of this test");
            assertThatThrownBy(() -> Inspection.of(temporary))
                    .isInstanceOf(DataDirectoryException.class)
                    .hasMessageContaining("in use by");
        } finally {
            holder.getOutputStream().close();
            holder.waitFor();
        }
        open(new FileDisk(temporary)).close();
    }

    /** Models a redeployment while the old node still runs. Closing the lock file would release that node's lock. */
    @Test
    void rejectsDirectoryLockedByAnotherClassLoader() throws Exception {
        try (DiskStore store = open(new FileDisk(temporary));
                URLClassLoader other = anotherClassLoader()) {
            Class<?> type = other.loadClass(FileDisk.class.getName());
            Object disk = type.getConstructor(Path.class).newInstance(temporary);
            assertThat(type).isNotEqualTo(FileDisk.class);
            Method lock = type.getMethod("lock", String.class);
            for (int i = 0; i < 2; i++) {
                assertThatThrownBy(() -> lock.invoke(disk, "another"))
                        .cause()
                        .hasMessageContaining("in use by this process, by a node of another class loader");
                assertThat(anotherProcessCanLock()).isFalse();
            }
            store.close();
            lock.invoke(disk, "another");
            assertThat(anotherProcessCanLock()).isFalse();
            type.getMethod("close").invoke(disk);
            assertThat(anotherProcessCanLock()).isTrue();
        }
    }

    @Test
    void detectsDirectoryDeletedWhileOpen() throws IOException {
        try (DiskStore store = open(new FileDisk(temporary))) {
            Files.delete(temporary.resolve("identity"));
            assertThat(store.exists()).isFalse();
        }
    }

    /** Loads a second copy of the library, as a redeployed application does. */
    static URLClassLoader anotherClassLoader() {
        URL[] path = Stream.of(FileDisk.class, LoggerFactory.class)
                .map(type -> type.getProtectionDomain().getCodeSource().getLocation())
                .toArray(URL[]::new);
        return new URLClassLoader(path, ClassLoader.getPlatformClassLoader());
    }

    private Process holder(ProcessBuilder.Redirect errors) throws IOException {
        return Jvms.builder(List.of(), Holder.class, temporary.toString())
                .redirectError(errors)
                .start();
    }

    /** Whether another process can take the lock. */
    private boolean anotherProcessCanLock() throws IOException, InterruptedException {
        Process holder = holder(ProcessBuilder.Redirect.DISCARD);
        holder.getOutputStream().close();
        String output = new String(holder.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        holder.waitFor();
        return output.startsWith("locked");
    }

    /** A separate process that holds the lock until its standard input is closed. */
    static final class Holder {
        public static void main(String[] args) throws IOException {
            try (FileDisk disk = new FileDisk(Path.of(args[0]))) {
                disk.lock("the holder of this test");
                System.out.println("locked");
                while (System.in.read() >= 0) {
                    // wait for end of input
                }
            }
        }
    }

    @Test
    void inspectionModifiesNothing() throws IOException {
        try (DiskStore store = open(new FileDisk(temporary))) {
            promise(store, 1);
            append(store, epoch(Zxid.NONE, 1), batch(z(1, 0)));
        }
        List<String> before = fingerprint();
        Inspection inspection = Inspection.of(temporary);
        assertThat(inspection.isSound()).isTrue();
        assertThat(inspection.records()).isEqualTo(2);
        assertThat(inspection.cluster()).isEqualTo("orders");
        assertThat(fingerprint()).isEqualTo(before);
    }

    private List<String> fingerprint() throws IOException {
        try (Stream<Path> files = Files.walk(temporary)) {
            return files.filter(Files::isRegularFile)
                    .sorted()
                    .map(file -> {
                        try {
                            return file + " " + Files.getLastModifiedTime(file) + " "
                                    + java.util.Arrays.hashCode(Files.readAllBytes(file));
                        } catch (IOException e) {
                            throw new java.io.UncheckedIOException(e);
                        }
                    })
                    .toList();
        }
    }

    @Test
    void inspectionRejectsPathThatIsNotADataDirectory() {
        assertThatThrownBy(() -> Inspection.of(temporary.resolve("nothing")))
                .isInstanceOf(DataDirectoryException.class)
                .hasMessageContaining("not a directory");
        assertThatThrownBy(() -> Inspection.of(temporary))
                .isInstanceOf(DataDirectoryException.class)
                .hasMessageContaining("not a data directory");
    }
}
