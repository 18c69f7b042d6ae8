package io.zab.benchmarks.support;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

/** The directory given by {@code --dir}, in which each measurement gets a temporary subdirectory. */
public final class DataDirectory {
    private static final Set<String> MEMORY_FILE_SYSTEMS = Set.of("tmpfs", "ramfs");

    /** Work that needs an empty directory. */
    public interface Task<T> {
        T run(Path directory) throws Exception;
    }

    private final Path root;
    private final String fileSystem;
    private final PrintWriter warnings;

    /** Creates the directory, and checks that it is on a disk. */
    public DataDirectory(CommandLine commandLine, Path root) {
        this(commandLine, "--dir", root);
        if (MEMORY_FILE_SYSTEMS.contains(fileSystem)) {
            throw new ParameterException(
                    commandLine,
                    "--dir " + root + " is on " + fileSystem
                            + ", where fsync does nothing. Name a directory on a disk");
        }
    }

    /** Creates the directory that another option names. It may be on any file system. */
    public DataDirectory(CommandLine commandLine, String option, Path root) {
        this.root = root;
        warnings = commandLine.getErr();
        try {
            fileSystem = Files.getFileStore(Files.createDirectories(root)).type();
        } catch (IOException e) {
            throw new ParameterException(
                    commandLine, option + " " + root + " cannot be used (" + e + "). Name a writable directory");
        }
    }

    /** Describes the cores, the JDK, this directory's file system and any network delay. */
    public String describeMachine() {
        long delay = NetworkDelay.oneWayNanos();
        return Runtime.getRuntime().availableProcessors() + " cores, JDK "
                + Runtime.version().feature() + ", " + fileSystem
                + (delay == 0 ? "" : "; --round-trip " + Figures.number(2 * delay / 1e6));
    }

    /** Runs a task in a new subdirectory, and deletes the subdirectory afterwards. */
    public <T> T inSubdirectory(Task<T> task) throws Exception {
        Path data = Files.createTempDirectory(root, "cluster-");
        try {
            return task.run(data);
        } finally {
            delete(data);
        }
    }

    private void delete(Path data) {
        try (Stream<Path> files = Files.walk(data)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        } catch (IOException | UncheckedIOException e) {
            warnings.println("Could not delete " + data + ": " + e);
        }
    }
}
