package io.zab.storage.disk;

import io.zab.ZabException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A file that appears under its name only when it is complete and durable, and never replaces another. It is written
 * under a temporary name in the same directory. On POSIX file systems, only the owner can access it.
 */
public final class NewFile implements AutoCloseable {
    private static final Pattern TEMPORARY = Pattern.compile("\\.zab-backup-(?:(\\d{10})(\\d{10}))?\\d+\\.tmp");
    private static final Duration ABANDONED_AFTER = Duration.ofHours(1);
    private static final String PID_SPACE = pidSpace();

    private final Path target;
    private final Path directory;
    private final Path temporary;

    private NewFile(Path target, Path directory, Path temporary) {
        this.target = target;
        this.directory = directory;
        this.temporary = temporary;
    }

    /**
     * Creates the empty temporary file.
     *
     * @throws ZabException if the target exists or its directory does not
     */
    public static NewFile create(Path file) throws IOException {
        Path target = file.toAbsolutePath();
        Path directory = target.getParent();
        if (directory == null || Files.exists(target, LinkOption.NOFOLLOW_LINKS)) {
            throw exists(target);
        }
        if (!Files.isDirectory(directory)) {
            throw new ZabException("Cannot write " + target + ": there is no directory " + directory + ". Create it");
        }
        String writer = PID_SPACE.isEmpty()
                ? ""
                : PID_SPACE + tenDigits(ProcessHandle.current().pid());
        Path temporary = Files.createTempFile(directory, ".zab-backup-" + writer, ".tmp");
        // A network file system stamps its files by its own clock.
        deleteAbandoned(directory, Files.getLastModifiedTime(temporary).toMillis());
        return new NewFile(target, directory, temporary);
    }

    /** Identifies the machine or container within which process ids are unique; empty except on Linux. */
    private static String pidSpace() {
        try {
            String space = Files.readString(Path.of("/proc/sys/kernel/random/boot_id"))
                    + Files.readSymbolicLink(Path.of("/proc/self/ns/pid"));
            return tenDigits(Integer.toUnsignedLong(space.hashCode()));
        } catch (IOException | UnsupportedOperationException _) {
            return "";
        }
    }

    private static String tenDigits(long number) {
        return String.format(Locale.ROOT, "%010d", number);
    }

    /**
     * Deletes the temporary files whose writer has ended. Other machines may share the directory, so their files stay
     * until they have not changed for an hour.
     */
    public static void deleteAbandoned(Path directory, long nowMillis) {
        long staleBefore = nowMillis - ABANDONED_AFTER.toMillis();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
            for (Path file : files) {
                Matcher name = TEMPORARY.matcher(String.valueOf(file.getFileName()));
                if (name.matches()
                        && (file.toFile().lastModified() < staleBefore
                                || (PID_SPACE.equals(name.group(1))
                                        && ProcessHandle.of(Long.parseLong(name.group(2)))
                                                .isEmpty()))) {
                    var _ = file.toFile().delete(); // It may belong to another user.
                }
            }
        } catch (IOException | DirectoryIteratorException | UnsupportedOperationException _) {
            // A directory that cannot be listed may still take a backup.
        }
    }

    private static ZabException exists(Path target) {
        return new ZabException(target + " already exists, and zab does not overwrite it. Choose a new name");
    }

    public Path directory() {
        return directory;
    }

    /** Returns the free space on the file's disk. */
    public long usableBytes() throws IOException {
        return FileDisk.usableBytes(directory);
    }

    /** The file to write to. */
    public Path temporary() {
        return temporary;
    }

    /** Makes the bytes that the temporary file has so far durable. */
    public void sync() throws IOException {
        try (FileChannel file = FileChannel.open(temporary, StandardOpenOption.WRITE)) {
            file.force(true);
        }
    }

    /**
     * Durably gives the file its name. If this throws, the name is as it was before.
     *
     * @throws ZabException if the target has been created in the meantime
     */
    public void publish() throws IOException {
        sync();
        try {
            link();
        } catch (FileAlreadyExistsException _) {
            throw exists(target);
        }
        try (FileDisk disk = new FileDisk(directory)) {
            delete(temporary);
            disk.syncDirectory("");
        } catch (IOException e) {
            delete(target);
            throw e;
        }
    }

    /** A link fails atomically if the name is taken. A move checks first, so it is only the fallback. */
    private void link() throws IOException {
        try {
            Files.createLink(target, temporary);
        } catch (FileAlreadyExistsException e) {
            throw e;
        } catch (IOException | UnsupportedOperationException _) {
            SharingRetry.on(temporary).run(temporary, () -> Files.move(temporary, target));
        }
    }

    private static void delete(Path file) throws IOException {
        SharingRetry.on(file).run(file, () -> Files.deleteIfExists(file));
    }

    /** Deletes the temporary file, unless it was published. */
    @Override
    public void close() throws IOException {
        delete(temporary);
    }
}
