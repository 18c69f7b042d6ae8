package io.zab.storage;

import static io.zab.storage.Histories.open;
import static io.zab.storage.Histories.promise;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.DataDirectoryException;
import io.zab.Jvms;
import io.zab.storage.disk.FileDisk;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.ref.WeakReference;
import java.lang.reflect.Method;
import java.net.URLClassLoader;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The directory lock under POSIX rules, where closing any descriptor of a file releases the process's locks on it. */
@DisabledOnOs(OS.WINDOWS)
@Timeout(120)
@Tag("integration")
class DirectoryLockTest {
    @TempDir
    private Path data;

    @TempDir
    private Path copy;

    private final List<Process> processes = new ArrayList<>();

    @AfterEach
    void endProcesses() {
        processes.forEach(Process::destroyForcibly);
    }

    @Test
    @Tag("long")
    void readingLockFileLetsNoOtherProcessIn() throws Exception {
        try (DiskStore store = open(new FileDisk(data))) {
            Files.copy(data.resolve("LOCK"), copy.resolve("LOCK"));
            assertThat(canLock("current", data)).isFalse();
            assertThat(canLock("current", copy)).as("a copy of the directory").isTrue();

            store.renewLock();
            assertThat(canLock("0.1.0", data)).isFalse();
            // Closing on an interrupted thread must also remove this process from the file.
            store.prove();
            Thread.currentThread().interrupt();
        }
        assertThat(Thread.interrupted()).isTrue();
        assertThat(canLock("current", data)).isTrue();
    }

    @Test
    @Tag("long")
    void collectingRejectedClassLoaderKeepsLock() throws Exception {
        try (FileDisk disk = new FileDisk(data)) {
            disk.lock("a test");
            WeakReference<ClassLoader> loader = rejectedClassLoader();
            while (loader.get() != null && !Thread.currentThread().isInterrupted()) {
                System.gc();
            }
            assertThat(canLock("0.1.0", data)).isFalse();
        }
    }

    private WeakReference<ClassLoader> rejectedClassLoader() throws Exception {
        try (URLClassLoader other = FileDiskTest.anotherClassLoader()) {
            Class<?> type = other.loadClass(FileDisk.class.getName());
            Object disk = type.getConstructor(Path.class).newInstance(data);
            Method lock = type.getMethod("lock", String.class);
            assertThatThrownBy(() -> lock.invoke(disk, "another")).cause().hasMessageContaining("another class loader");
            return new WeakReference<>(other);
        }
    }

    @Test
    @Tag("long")
    void oldVersionExcludesThisOneAndKilledHolderDoesNot() throws Exception {
        for (String version : List.of("0.1.0", "current")) {
            Process holder = start(version, data);
            assertThat(firstLine(holder)).isEqualTo("locked");
            assertThatThrownBy(() -> open(new FileDisk(data))).hasMessageContaining("in use by " + version + ". Stop");
            holder.destroyForcibly().waitFor();
            open(new FileDisk(data)).close();
        }
    }

    @Test
    @Tag("long")
    void deletedLockFileIsRecreatedAndLocked() throws Exception {
        try (DiskStore store = open(new FileDisk(data))) {
            Files.delete(data.resolve("LOCK"));
            store.renewLock();
            assertThat(canLock("0.1.0", data)).isFalse();
        }
    }

    @Test
    void storeWritesNoMoreAfterAnotherProcessOpenedDirectory() throws IOException {
        try (DiskStore store = open(new FileDisk(data))) {
            Files.writeString(data.resolve("LOCK"), "peer 1 in process 7\n");

            assertThatThrownBy(store::renewLock)
                    .isInstanceOf(DataDirectoryException.class)
                    .hasMessageContaining("was opened by peer 1 in process 7");
            assertThatThrownBy(() -> promise(store, 1)).hasMessageContaining("failed before");
        }
        assertThat(data.resolve("LOCK")).hasContent("peer 1 in process 7");
    }

    @Test
    void emptiedLockFileIsRewritten() throws IOException {
        try (DiskStore store = open(new FileDisk(data))) {
            String before = Files.readString(data.resolve("LOCK"));
            Files.writeString(data.resolve("LOCK"), "");

            store.renewLock();
            store.renewLock();

            assertThat(data.resolve("LOCK")).hasContent(before);
        }
    }

    /** Where locks are mandatory, as on Windows, a rejected process could not read a locked range. */
    @Test
    void ownerTextIsOutsideLockedRange() throws IOException {
        try (FileDisk disk = new FileDisk(data)) {
            disk.lock("a test");
            try (FileChannel channel = FileChannel.open(data.resolve("LOCK"), StandardOpenOption.WRITE)) {
                assertThat(channel.tryLock(0, channel.size(), false)).isNotNull();
            }
        }
    }

    private boolean canLock(String version, Path directory) throws IOException, InterruptedException {
        Process process = start(version, directory);
        process.getOutputStream().close();
        String line = firstLine(process);
        assertThat(process.waitFor()).isZero();
        assertThat(line).isIn("locked", "rejected");
        return line.equals("locked");
    }

    private static String firstLine(Process process) throws IOException {
        return new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8)).readLine();
    }

    private Process start(String version, Path directory) throws IOException {
        Process process = Jvms.builder(List.of("-XX:TieredStopAtLevel=1"), Holder.class, version, directory.toString())
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        processes.add(process);
        return process;
    }

    /** Locks as the given version does, until its standard input is closed. */
    static final class Holder {
        public static void main(String[] args) throws IOException {
            Path directory = Path.of(args[1]);
            if (args[0].equals("0.1.0")) {
                try (FileChannel channel = FileChannel.open(
                        directory.resolve("LOCK"), StandardOpenOption.WRITE, StandardOpenOption.CREATE)) {
                    boolean locked = channel.tryLock(0, Long.MAX_VALUE, false) != null;
                    if (locked) {
                        channel.truncate(0).write(StandardCharsets.UTF_8.encode(args[0]));
                    }
                    report(locked);
                }
                return;
            }
            try (FileDisk disk = new FileDisk(directory)) {
                disk.lock(args[0]);
                report(true);
            } catch (DataDirectoryException _) {
                report(false);
            }
        }

        private static void report(boolean locked) throws IOException {
            System.out.println(locked ? "locked" : "rejected");
            System.in.readAllBytes();
        }
    }
}
