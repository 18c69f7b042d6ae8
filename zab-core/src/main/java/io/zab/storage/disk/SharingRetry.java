package io.zab.storage.disk;

import io.zab.concurrent.RelayedLogger;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;

/** Retries a rename or deletion that Windows refuses while another program, such as a backup, has the file open. */
final class SharingRetry {
    private static final Logger LOG = RelayedLogger.of(SharingRetry.class);
    private static final int WAIT_SECONDS = 30;
    private static final int RETRIES_PER_SECOND = 50;

    /** A failed attempt must change nothing. */
    interface Change {
        void attempt() throws IOException;
    }

    private final boolean posix;

    SharingRetry(boolean posix) {
        this.posix = posix;
    }

    static SharingRetry on(Path path) {
        return new SharingRetry(
                path.getFileSystem().supportedFileAttributeViews().contains("posix"));
    }

    /** Makes one attempt, and returns false if the file may be in use. */
    boolean tryOnce(Change change) throws IOException {
        try {
            change.attempt();
            return true;
        } catch (FileSystemException e) {
            // A sharing violation has no subclass. Replacing an open file, or deleting a mapped one, is denied access.
            if (posix || !(e.getClass() == FileSystemException.class || e instanceof AccessDeniedException)) {
                throw e;
            }
            return false;
        }
    }

    /** Returns false if the file is still in use after {@code seconds}. */
    boolean tryFor(int seconds, Change change) throws IOException {
        for (int i = 0; i < seconds * RETRIES_PER_SECOND; i++) {
            if (tryOnce(change)) {
                return true;
            }
            LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1) / RETRIES_PER_SECOND);
        }
        return false;
    }

    /** Makes the change to {@code file}, or throws the system's error after about 30 seconds. */
    void run(Path file, Change change) throws IOException {
        if (!tryFor(1, change)) {
            LOG.warn(
                    "cannot change {}. Retrying for {} s. Close any other program that has it open",
                    file,
                    WAIT_SECONDS);
            if (!tryFor(WAIT_SECONDS, change)) {
                change.attempt();
            }
        }
    }
}
