package io.zab.protocol.ondisk;

import io.zab.Zxid;
import io.zab.message.HistoryRange;
import io.zab.message.Place;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Keeps an application's database in step with the log, so that each command changes it exactly once. Not thread-safe.
 *
 * <p>Invariant: if the base snapshot is a checkpoint at C, the folder that it names holds the state at some position D, and
 * C &le; D &le; L, the end of the durable log. The driver keeps it by syncing the database before it publishes a checkpoint, and by
 * applying only durable records. If the base is anything else, no folder is needed.
 *
 * <p>The driver must let all views and syncs end before it calls a method that closes the database.
 */
public final class DatabaseControl {
    /** Queued batches share one commit until their commands have this size. */
    private static final long MERGED_BYTES_MAX = 1 << 20;

    private final Database database;

    private @Nullable UUID folder;
    private boolean open;
    /** Whether the open database has had no command, restore or commit. */
    private boolean empty;
    /** The folder that a repair returns to if it fails. */
    private @Nullable UUID kept;

    /** The position of the other state machines. */
    private Place applied = Place.NONE;
    /** The database had the commands up to here when it was opened. */
    private Zxid resumed = Zxid.NONE;

    /** The position of the bookmark, unless the database is {@link #empty}. */
    private Place bookmarked = Place.NONE;

    private long uncommittedBytes;
    /** Whether the database holds part of a batch or of a restore, which must never be committed. */
    private boolean partial;

    private boolean restoring;
    private int checkpointsOwed;

    public DatabaseControl(Database database) {
        this.database = database;
    }

    // ---- A start

    /**
     * Opens a new database. It may be closed again to {@link #resume} another.
     *
     * @throws IOException also if the database is not new
     */
    public void openEmpty() throws IOException {
        UUID created = database.create();
        folder = created;
        empty = true;
        resumed = Zxid.NONE;
        uncommittedBytes = 0;
        partial = false;
        checkpointsOwed = 1;
        if (open(created) != null) {
            throw new IOException(
                    "open returned a bookmark for an empty folder. It must keep all of the database's files in the"
                            + " folder that it receives, and return null if it finds no bookmark there");
        }
    }

    /**
     * Opens the folder that the base checkpoint names, in place of the empty one (rule D2).
     *
     * @param log the durable log, or null to accept a database at any later position
     * @return the database's position, which is committed
     * @throws WrongDatabaseException if the database must not be used; nothing in it was changed
     */
    public Place resume(UUID named, Place checkpoint, @Nullable HistoryRange log) throws IOException {
        discard();
        String positions =
                "The checkpoint is at " + checkpoint + (log == null ? "" : ", and the log ends at " + log.last());
        byte[] stored;
        try {
            stored = database.exists(named) ? open(named) : null;
        } catch (IOException | RuntimeException e) {
            throw new WrongDatabaseException(named, "cannot be opened: " + e + ". " + positions, e);
        }
        Bookmark found = stored == null ? null : Bookmark.decode(stored);
        if (found == null) {
            String how = !open
                    ? "its folder is missing or empty"
                    : stored == null
                            ? "open found no bookmark in it"
                            : "open returned other bytes than commit received";
            throw new WrongDatabaseException(named, "is lost: " + how + ". " + positions, null);
        }
        String problem = problemOf(found, named, checkpoint, log);
        if (problem != null) {
            throw new WrongDatabaseException(
                    named, problem + ". Its bookmark is at " + found.position() + ". " + positions, null);
        }
        folder = named;
        empty = false;
        applied = checkpoint;
        bookmarked = found.position();
        resumed = found.position().zxid();
        checkpointsOwed = 0;
        return found.position();
    }

    private static @Nullable String problemOf(
            Bookmark found, UUID named, Place checkpoint, @Nullable HistoryRange log) {
        Place position = found.position();
        if (!found.folder().equals(named)) {
            return "is from another node or cluster, or from before a restore, salvage or repair: it has the id "
                    + found.folder();
        }
        if (position.zxid().isBefore(checkpoint.zxid())) {
            return "is older than the checkpoint: it is an old copy, or sync does not make commits durable";
        }
        if (log != null && position.zxid().isAfter(log.last())) {
            return "is ahead of the log, which was rolled back or replaced by an older copy";
        }
        if (log != null
                && (!log.ends().cover(position.zxid(), log.base()) || log.ends().contradict(position))) {
            return "has another history than the log";
        }
        return null;
    }

    /**
     * Deletes the folders that a crash or an earlier run has left, without opening them (rule D3).
     *
     * @throws WrongDatabaseException if one may hold commands that the log lacks; nothing was deleted
     */
    public void deleteOthers(Zxid logEnd) throws IOException {
        Map<UUID, Zxid> others = database.folders();
        others.remove(folder());
        for (Map.Entry<UUID, Zxid> other : others.entrySet()) {
            if (other.getValue().isAfter(logEnd)) {
                throw new WrongDatabaseException(
                        other.getKey(),
                        "is ahead of the log, which was rolled back or replaced by an older copy. It had a checkpoint at "
                                + other.getValue() + ", but the log ends at " + logEnd,
                        null);
            }
        }
        others.keySet().forEach(database::delete);
    }

    // ---- Commands

    /** Returns whether the database must apply this command. Otherwise it already has. */
    public boolean admits(Zxid command, int bytes) {
        if (!command.isAfter(resumed)) {
            return false;
        }
        empty = false;
        partial = true;
        uncommittedBytes += 1L + bytes;
        return true;
    }

    /** Records that all state machines have applied a batch. */
    public void afterBatch(Place end) throws IOException {
        applied = end;
        partial = false;
        if (uncommittedBytes >= MERGED_BYTES_MAX) {
            commit();
        }
    }

    /** Returns whether the other state machines have yet to reach the database. Nothing may read or view the state then (rule D4). */
    public boolean isAhead() {
        return resumed.isAfter(applied.zxid());
    }

    /** Commits the applied batches if they changed the database. Call it before a read or a view, and when no batch is queued. */
    public void commit() throws IOException {
        if (uncommittedBytes > 0) {
            store();
        }
    }

    private void store() throws IOException {
        if (partial || isAhead()) {
            throw new IllegalStateException("The database is not at " + applied + ", so it cannot be committed there");
        }
        empty = false;
        partial = true; // A failed commit must not be repeated at the stop.
        database.commit(new Bookmark(folder(), applied).encode());
        bookmarked = applied;
        partial = false;
        uncommittedBytes = 0;
    }

    // ---- Checkpoints

    /** Returns whether a checkpoint should follow the next batch, because a restart would rebuild this folder. */
    public boolean owesCheckpoint() {
        return checkpointsOwed > 0;
    }

    /** Stores a bookmark for a checkpoint at the applied position, even if nothing changed. Returns the folder to name. */
    public UUID beginCheckpoint() throws IOException {
        store();
        checkpointsOwed = Math.max(0, checkpointsOwed - 1);
        return folder();
    }

    // ---- Full copies

    /** Provides a new database for the restore of a full snapshot that is already the durable base. */
    public void beginRestore() throws IOException {
        if (!empty) {
            discard();
            openEmpty();
        }
        empty = false;
        partial = true;
        restoring = true;
    }

    /** Commits a restored database. It does nothing after the restore of a checkpoint, which left the database alone. */
    public void endRestore(Place position) throws IOException {
        if (!restoring) {
            return;
        }
        restoring = false;
        applied = position;
        partial = false;
        store();
        // The store keeps the snapshot before its base, so only the second checkpoint frees the full copy.
        checkpointsOwed = 2;
    }

    /** Like {@link #beginRestore}, for a copy that is not the base yet. The base may still name the old folder, so that stays. */
    public void beginRepair() throws IOException {
        // A corrupt database may reject every write, so it gets none that it does not need.
        if (empty || uncommittedBytes > 0) {
            store();
        }
        database.sync();
        close();
        kept = folder;
        openEmpty();
        beginRestore();
    }

    /** Deletes the old folder, once the copy is the durable base. */
    public void endRepair() {
        database.delete(Objects.requireNonNull(kept));
        kept = null;
    }

    /** Returns to the old folder after the copy could not be restored. */
    public void abandonRepair() throws IOException {
        UUID old = Objects.requireNonNull(kept);
        kept = null;
        restoring = false;
        Place position = applied;
        resume(old, bookmarked, null);
        applied = position;
        uncommittedBytes = 0;
        partial = false;
        checkpointsOwed = 1; // The old folder may have had none yet.
    }

    // ---- A stop

    /**
     * Closes the database, if it is open.
     *
     * @param healthy false after a failure, which may have left the database in any state
     */
    public void stop(boolean healthy) throws IOException {
        try {
            if (open && healthy && !empty) {
                if (!partial) {
                    commit();
                }
                database.sync();
            }
        } finally {
            if (empty) {
                discard();
            } else {
                close();
            }
        }
    }

    private byte @Nullable [] open(UUID id) throws IOException {
        byte[] bookmark = database.open(id);
        open = true;
        return bookmark;
    }

    private void close() throws IOException {
        if (open) {
            open = false;
            database.close();
        }
    }

    private void discard() throws IOException {
        close();
        if (folder != null) {
            database.delete(folder);
            folder = null;
        }
    }

    /** Returns the id of the open folder. */
    public UUID folder() {
        return Objects.requireNonNull(folder, "no database is open");
    }
}
