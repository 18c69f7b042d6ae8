package io.zab.embedded.compatibility;

import static io.zab.embedded.compatibility.EmbeddedFixture.DEADLINE;

import io.zab.ZabNode;
import io.zab.embedded.internal.backup.ScheduledBackups;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/** Writes the files that {@link EmbeddedFixture} names. {@code compatibility/update-baseline.sh} runs it on a released version. */
public final class EmbeddedFixtureWriter {
    private EmbeddedFixtureWriter() {}

    /** Takes the name of the fixture and the directory to write it to. */
    public static void main(String[] args) throws Exception {
        Path root = Files.createDirectories(Path.of(args[1]));
        EmbeddedFixture bank = new EmbeddedFixture();
        try (ZabNode node = bank.start(root.resolve(EmbeddedFixture.NODE))) {
            node.awaitReady(DEADLINE);
            bank.deposit(20);
            node.admin().takeSnapshot(DEADLINE).join();
            try (var _ = ScheduledBackups.start(node, EmbeddedFixture.backups(root))) {
                awaitBackup(
                        Files.createDirectories(EmbeddedFixture.backups(root).directory()));
            }
            bank.deposit(300);
        }
    }

    private static void awaitBackup(Path directory) throws IOException {
        long deadline = System.nanoTime() + DEADLINE.toNanos();
        while (deadline - System.nanoTime() > 0) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(500));
            try (Stream<Path> files = Files.walk(directory)) {
                if (files.anyMatch(file -> file.toString().endsWith(".backup"))) {
                    return;
                }
            }
        }
        throw new IllegalStateException("The node has written no backup to " + directory);
    }
}
