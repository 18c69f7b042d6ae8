package io.zab.storage.disk;

import io.zab.concurrent.RelayedLogger;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;

/** Retries opening a file or folder while the process is out of file descriptors, for about 30 seconds. */
final class DescriptorRetry {
    private static final Logger LOG = RelayedLogger.of(DescriptorRetry.class);
    private static final int WAIT_SECONDS = 30;
    private static final int RETRIES_PER_SECOND = 50;

    /** Opens something. A failed attempt must change nothing. */
    interface Opening<T> {
        T attempt() throws IOException;
    }

    private final Path root;

    DescriptorRetry(Path root) {
        this.root = root;
    }

    <T> T open(Opening<T> opening) throws IOException {
        boolean warned = false;
        boolean otherCause = false;
        for (int retries = 0; ; retries++) {
            try {
                return opening.attempt();
            } catch (FileSystemException e) {
                if (!isUnspecific(e) || retries >= WAIT_SECONDS * RETRIES_PER_SECOND) {
                    throw e;
                }
                if (!isShortage(e)) {
                    if (otherCause) {
                        throw e;
                    }
                    otherCause = true; // or the shortage has just ended, so try once more
                    continue;
                }
                otherCause = false;
                if (!warned) {
                    warned = true;
                    LOG.warn(
                            "out of file descriptors: {}. Retrying for {} s. Raise the limit (ulimit -n) or look for"
                                    + " a leak",
                            e.getMessage(),
                            WAIT_SECONDS);
                }
                LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1) / RETRIES_PER_SECOND);
            }
        }
    }

    /** A missing file and denied access have their own exception subclasses; a lack of descriptors does not. */
    private static boolean isUnspecific(IOException e) {
        return e.getClass() == FileSystemException.class;
    }

    /** The error text depends on the locale and the C library, so also test whether anything can be opened. */
    private boolean isShortage(FileSystemException e) {
        if (String.valueOf(e.getReason()).contains("Too many open files")) {
            return true;
        }
        try {
            FileChannel.open(root, StandardOpenOption.READ).close();
            return false;
        } catch (IOException probe) {
            return probe instanceof FileSystemException other
                    && isUnspecific(other)
                    && Objects.equals(other.getReason(), e.getReason());
        }
    }
}
