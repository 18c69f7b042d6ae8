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

import io.zab.Jvms;
import io.zab.Zxid;
import io.zab.concurrent.RelayedLogger;
import io.zab.message.Batch;
import io.zab.message.StoreOp;
import io.zab.storage.disk.FileDisk;
import io.zab.storage.disk.InMemoryDisk;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A store whose process runs out of file descriptors for a while. */
@Tag("integration")
class DescriptorShortageTest {
    private final InMemoryDisk memory = new InMemoryDisk();
    private boolean opensFail;
    private boolean failedOpenCreatesFile;

    private Disk disk() {
        return (Disk) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Disk.class}, (_, method, arguments) -> {
                    if (opensFail && method.getName().startsWith("open")) {
                        if (failedOpenCreatesFile) {
                            method.invoke(memory, arguments);
                        }
                        throw new FileSystemException((String) arguments[0], null, "Too many open files");
                    }
                    return method.invoke(memory, arguments);
                });
    }

    @Test
    void logContinuesInFullSegmentAndRollsLater() throws IOException {
        List<Batch> batches = new ArrayList<>();
        try (DiskStore store = open(disk(), 1)) {
            promise(store, 1);
            batches.addAll(append(store, epoch(Zxid.NONE, 1)));
            opensFail = true;
            batches.addAll(append(store, batch(z(1, 0)), batch(z(1, 1))));
            assertThat(memory.list("log")).hasSize(1);

            opensFail = false;
            batches.addAll(append(store, batch(z(1, 2))));
            assertThat(memory.list("log")).hasSize(2);
        }
        try (DiskStore store = open(memory)) {
            assertThat(all(store, Zxid.NONE)).isEqualTo(batches);
        }
    }

    /** Recovery would ignore everything that the current segment holds after the start of the empty file. */
    @Test
    void rollIsNotPostponedIfItLeftAFile() throws IOException {
        try (DiskStore store = open(disk(), 1)) {
            promise(store, 1);
            append(store, epoch(Zxid.NONE, 1));
            opensFail = true;
            failedOpenCreatesFile = true;

            assertThatThrownBy(() -> append(store, batch(z(1, 0)))).hasMessageContaining("Too many open files");
        }
    }

    @Test
    @Tag("long")
    @EnabledOnOs({OS.LINUX, OS.MAC})
    void storeSurvivesRealShortage(@TempDir Path directory) throws Exception {
        Path output = directory.resolve("output");
        ProcessBuilder builder = Jvms.builder(List.of("-XX:TieredStopAtLevel=1"), Starved.class, directory.toString());
        builder.command().addAll(0, List.of("sh", "-c", "ulimit -n 256 && exec \"$@\"", "sh"));
        Process process = builder.redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(process.waitFor(2, TimeUnit.MINUTES)).isTrue();
        } finally {
            process.destroyForcibly();
        }
        assertThat(process.exitValue()).as(Files.readString(output)).isZero();
        assertThat(Files.readString(output)).contains("cannot create a new log segment", "out of file descriptors");
        try (DiskStore store = open(new FileDisk(directory.resolve("data")))) {
            assertThat(all(store, Zxid.NONE)).containsExactly(epoch(Zxid.NONE, 1), batch(z(1, 0)), batch(z(1, 1)));
        }
    }

    /** Rolls with no free descriptor and with exactly one, then truncates, which has to wait for one. */
    static final class Starved {
        public static void main(String[] args) throws IOException {
            // Loading a class from a folder needs a descriptor too, so the first run has enough of them.
            run(Path.of(args[0], "warm-up"), 2);
            RelayedLogger.of(Starved.class).warn("loading the logger's classes");
            run(Path.of(args[0], "data"), Integer.MAX_VALUE);
        }

        private static void run(Path directory, int descriptors) throws IOException {
            try (DiskStore store = open(new FileDisk(directory), 1)) {
                promise(store, 1);
                append(store, epoch(Zxid.NONE, 1));
                List<FileChannel> taken = take(descriptors);
                append(store, batch(z(1, 0)));
                taken.remove(0).close();
                append(store, batch(z(1, 1)), batch(z(1, 2)));

                Thread main = Thread.currentThread();
                Thread freeing = new Thread(() -> freeOnceWaiting(main, taken));
                freeing.setDaemon(true);
                if (descriptors == Integer.MAX_VALUE) {
                    taken.addAll(take(descriptors));
                    freeing.start();
                }
                store.perform(new StoreOp.Truncate(z(1, 2), Zxid.NONE));
            }
        }

        private static List<FileChannel> take(int count) throws IOException {
            List<FileChannel> taken = new ArrayList<>();
            try {
                while (taken.size() < count) {
                    taken.add(FileChannel.open(Path.of("/dev/null")));
                }
            } catch (FileSystemException _) {
                // None is left.
            }
            return taken;
        }

        private static void freeOnceWaiting(Thread waiter, List<FileChannel> taken) {
            while (waiter.getState() != Thread.State.TIMED_WAITING) {
                Thread.onSpinWait();
            }
            for (FileChannel channel : taken) {
                try {
                    channel.close();
                } catch (IOException e) {
                    throw new IllegalStateException(e);
                }
            }
        }
    }
}
