package io.zab.runtime.log;

import io.zab.DataDirectoryException;
import io.zab.runtime.support.NodeLog;
import io.zab.storage.Store;
import java.io.IOException;
import java.util.List;

/** Checks that the data directory is still locked and complete. Confined to the log thread. */
final class DirectoryMonitor {
    private static final int NAMES_MAX = 5;

    private final Store store;
    private final NodeLog log;

    DirectoryMonitor(Store store, NodeLog log) {
        this.store = store;
        this.log = log;
    }

    /**
     * Runs the checks. Lost files are only logged, because stopping would destroy what may be the last copy of the
     * data.
     *
     * @throws IOException if another process has opened the directory
     */
    void check() throws IOException {
        try {
            store.renewLock();
        } catch (DataDirectoryException e) {
            throw new IOException(
                    "this node lost its directory lock, and two processes may have written to the directory. Stop the"
                            + " other process and keep the application away from the file LOCK. " + e.getMessage(),
                    e);
        } catch (IOException e) {
            log.warnRateLimited("directory-lock", "cannot renew the lock on the data directory: " + e);
        }
        try {
            if (!store.exists()) {
                warn("the data directory was deleted while this node was running. The node stops at the latest when"
                        + " the log needs a new file");
            } else {
                warnOfLostFiles(store.lostFiles());
            }
        } catch (IOException e) {
            // A failing disk is detected by writes, so this is only a warning.
            log.warnRateLimited("directory-check", "cannot check the files of the data directory: " + e);
        }
    }

    private void warnOfLostFiles(List<String> lost) {
        if (!lost.isEmpty()) {
            warn("files of the data directory were deleted, replaced or truncated while this node was running: "
                    + String.join(", ", lost.subList(0, Math.min(NAMES_MAX, lost.size())))
                    + (lost.size() > NAMES_MAX ? " and " + (lost.size() - NAMES_MAX) + " more" : "")
                    + ". Exclude the directory from clean-up and log rotation jobs");
        }
    }

    private void warn(String what) {
        log.warnRateLimited(
                "directory-gone",
                what + ". This node's data will be lost when it stops. If other nodes report the same, write a backup"
                        + " first. Otherwise restart this node, and it fetches the state from the others");
    }
}
