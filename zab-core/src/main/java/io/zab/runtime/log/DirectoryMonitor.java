package io.zab.runtime.log;

import io.zab.DataDirectoryException;
import io.zab.runtime.support.NodeLog;
import io.zab.storage.Store;
import java.io.IOException;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Checks that the data directory is still locked and complete. Confined to the log thread. */
final class DirectoryMonitor {
    private static final int NAMES_MAX = 5;
    private static final String REMEDY =
            "If other nodes report the same, write a backup first. Otherwise stop this node, and start it with an empty"
                    + " data directory while the other voters are running";
    private static final String REMEDY_WITHOUT_QUORUM =
            "The cluster has no quorum without it, so write a backup before you stop it, and restore the cluster from that backup";

    private final Store store;
    private final BooleanSupplier isNeededForQuorum;
    private final NodeLog log;
    private @Nullable String loss;

    DirectoryMonitor(Store store, BooleanSupplier isNeededForQuorum, NodeLog log) {
        this.isNeededForQuorum = isNeededForQuorum;
        this.store = store;
        this.log = log;
    }

    /**
     * Runs the checks. Lost files do not stop the node, because its heap may be the last copy of the data.
     *
     * @param databaseLoss a clause that says what the database has lost, or null
     * @return what is lost and what to do, or null
     * @throws IOException if another process has opened the directory
     */
    @Nullable
    String check(@Nullable String databaseLoss) throws IOException {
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
            loss = describeLoss(databaseLoss);
            if (loss != null) {
                log.warnRateLimited(
                        "directory-gone", loss + ". Exclude the directory from clean-up and log rotation jobs");
            }
        } catch (IOException e) {
            // A failing disk is detected by writes, so this is only a warning.
            log.warnRateLimited("directory-check", "cannot check the files of the data directory: " + e);
        }
        return loss;
    }

    private @Nullable String describeLostFiles() throws IOException {
        if (!store.exists()) {
            return "the data directory was deleted";
        }
        List<String> lost = store.lostFiles();
        return lost.isEmpty()
                ? null
                : "files of the data directory ("
                        + String.join(", ", lost.subList(0, Math.min(NAMES_MAX, lost.size())))
                        + (lost.size() > NAMES_MAX ? " and " + (lost.size() - NAMES_MAX) + " more" : "")
                        + ") were deleted, truncated or replaced";
    }

    private @Nullable String describeLoss(@Nullable String databaseLoss) throws IOException {
        String files = describeLostFiles();
        String what = files != null ? files : databaseLoss;
        if (what == null) {
            return null;
        }
        return what + " while this node was running, so its data will be lost when it stops. "
                + (isNeededForQuorum.getAsBoolean() ? REMEDY_WITHOUT_QUORUM : REMEDY);
    }
}
