package io.zab.server.zookeeper.export;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Detects a running server. ZooKeeper takes no lock, so this relies on its pid file and, on Linux, its open log. */
final class RunningServer {
    private RunningServer() {}

    /** Returns what shows that a server uses these folders, or null. Both must be real paths. */
    static @Nullable String find(Path snapshotFolder, Path logFolder) {
        Path pidFile = snapshotFolder.resolveSibling("zookeeper_server.pid");
        return serverNamedBy(pidFile)
                .map(process -> pidFile + " names the live process " + process.pid())
                .or(() -> writerOfLog(logFolder).map(pid -> "process " + pid + " has a log in " + logFolder + " open"))
                .orElse(null);
    }

    /** The file survives a crash, and its number may belong to another program by now. */
    private static Optional<ProcessHandle> serverNamedBy(Path pidFile) {
        try {
            return ProcessHandle.of(Long.parseLong(Files.readString(pidFile).strip()))
                    .filter(process -> !process.equals(ProcessHandle.current()))
                    .filter(process -> process.info().commandLine().orElse("").contains("-Dzookeeper.log."));
        } catch (IOException | NumberFormatException _) {
            return Optional.empty();
        }
    }

    private static Optional<Path> writerOfLog(Path logFolder) {
        try (DirectoryStream<Path> processes = Files.newDirectoryStream(Path.of("/proc"), "[0-9]*")) {
            for (Path process : processes) {
                if (isJvmWritingLog(process, logFolder)) {
                    return Optional.ofNullable(process.getFileName());
                }
            }
            return Optional.empty();
        } catch (IOException | DirectoryIteratorException _) {
            // This is not Linux.
            return Optional.empty();
        }
    }

    private static boolean isJvmWritingLog(Path process, Path logFolder) {
        try (DirectoryStream<Path> descriptors = Files.newDirectoryStream(process.resolve("fd"))) {
            if (!Files.readSymbolicLink(process.resolve("exe")).toString().contains("java")) {
                return false;
            }
            for (Path descriptor : descriptors) {
                if (isWritableLog(descriptor, logFolder)) {
                    return true;
                }
            }
            return false;
        } catch (IOException | DirectoryIteratorException _) {
            // The process has ended or belongs to another user.
            return false;
        }
    }

    private static boolean isWritableLog(Path descriptor, Path logFolder) {
        try {
            Path file = Files.readSymbolicLink(descriptor);
            return logFolder.equals(file.getParent())
                    && String.valueOf(file.getFileName()).startsWith("log.")
                    && Files.getPosixFilePermissions(descriptor, LinkOption.NOFOLLOW_LINKS)
                            .contains(PosixFilePermission.OWNER_WRITE);
        } catch (IOException _) {
            // The descriptor was closed meanwhile.
            return false;
        }
    }
}
