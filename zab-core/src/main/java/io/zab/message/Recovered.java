package io.zab.message;

import io.zab.Zxid;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The durable state of a data directory when it was opened.
 *
 * @param storage the directory's id
 * @param promise the accepted epoch
 * @param snapshot the snapshot from which the application starts, or null if there is none
 * @param range the readable log, which starts at or before the snapshot
 * @param configurations the configurations in the snapshot and the log, oldest first
 * @param committed the commit point saved at the last truncation, or {@link Zxid#NONE} if there was none
 * @param quarantine the number of the quarantine folder that holds the directory this one replaces, or 0 if there is
 *     none
 */
public record Recovered(
        StorageId storage,
        Promise promise,
        @Nullable SnapshotHeader snapshot,
        HistoryRange range,
        List<ConfigurationEntry> configurations,
        Zxid committed,
        int quarantine) {
    public Recovered {
        configurations = List.copyOf(configurations);
    }

    /** Returns whether the directory has neither a snapshot nor a record. */
    public boolean isEmpty() {
        return snapshot == null && range.last().equals(Zxid.NONE);
    }

    /** Creates the state of a directory that was never truncated and replaces no quarantined directory. */
    public Recovered(
            StorageId storage,
            Promise promise,
            @Nullable SnapshotHeader snapshot,
            HistoryRange range,
            List<ConfigurationEntry> configurations) {
        this(storage, promise, snapshot, range, configurations, Zxid.NONE, 0);
    }

    /** Returns the folder with the quarantined files, relative to the data directory, or null if there is none. */
    public @Nullable String quarantineFolder() {
        return quarantine > 0 ? "quarantine/" + quarantine : null;
    }

    /**
     * Returns whether this directory replaces a corrupt or rolled-back one. The quarantined files may be the only copy
     * of the cluster's history.
     */
    public boolean replacesDamaged() {
        return quarantine > 0;
    }

    /** Returns this state with a commit point that is at least {@code known}. */
    public Recovered withCommitted(Zxid known) {
        return new Recovered(storage, promise, snapshot, range, configurations, Zxid.max(committed, known), quarantine);
    }

    /** Returns the state of a newly created directory. */
    public static Recovered empty(StorageId storage) {
        return new Recovered(storage, Promise.NONE, null, new HistoryRange(Zxid.NONE, EpochEnds.EMPTY), List.of());
    }
}
