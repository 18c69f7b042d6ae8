package io.zab.testkit.internal;

import io.zab.OnDiskState;
import io.zab.Snapshot;
import io.zab.Transaction;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks that a crash leaves an on-disk state machine exactly at a commit. A copy of the open database's files stands for the
 * crash, because {@code close} could hide a mistake. Each finding is an {@link AssertionError}. Not thread-safe.
 */
public final class CrashChecker {
    private static final Logger LOG = LoggerFactory.getLogger(CrashChecker.class);

    /** Searching one commit opens about 15 databases. */
    private static final int TORN_COMMITS = 3;

    private static final String ONE_TRANSACTION =
            "The bookmark is outside the transaction. commit must store it and the changes in one atomic write";
    private static final String AUTO_COMMIT = "Only commit may store changes, or a restart applies them twice. Turn"
            + " auto-commit off, and do not commit in apply or sync";
    private static final String CLOSE_DISCARDS =
            "close must roll back the open transaction, and open must rebuild every cache from the database";
    private static final String SYNC_IS_DURABLE = "sync must write all earlier commits to the folder";
    private static final String REBUILD =
            "open must rebuild every cache and field from the database, and commit must store" + " all that they need";

    /** A database's bookmark and state. */
    private static final class Stored {
        final byte @Nullable [] bookmark;
        final CapturedState state;

        Stored(byte @Nullable [] bookmark, CapturedState state) {
            this.bookmark = bookmark;
            this.state = state;
        }

        boolean hasBookmarkOf(Stored other) {
            return Arrays.equals(bookmark, other.bookmark);
        }

        /** A stored checksum may be on either side of a split commit, so only the snapshots count. */
        boolean mixes(Stored bookmarkOf, Stored rowsOf) {
            return hasBookmarkOf(bookmarkOf) && state.hasSameRows(rowsOf.state);
        }
    }

    private final Databases databases;
    private final Supplier<Replica> unopened;
    private final ReorderWarning reorders;
    private boolean warned;

    /** Creates a checker whose instances come from {@code unopened}. */
    public CrashChecker(Databases databases, Supplier<Replica> unopened, ReorderWarning reorders) {
        this.databases = databases;
        this.unopened = unopened;
        this.reorders = reorders;
    }

    /**
     * Applies the transactions in growing batches, with crashes before, during and after each commit. It ends before a
     * transaction that throws without any crash.
     *
     * @return whether a transaction changed the state. Otherwise the check proves nothing
     */
    public boolean check(List<Transaction> history) {
        Replica reference = databases.open(unopened.get());
        Replica subject = databases.open(unopened.get());
        databases.of(subject).commit();
        subject = restart(subject, unopened.get());
        int changes = 0;
        for (int from = 0, to = 1; from < history.size(); from = to, to += 1 + to / 2) {
            List<Transaction> batch = history.subList(from, Math.min(to, history.size()));
            Runnable digest = holdDigest(reference);
            List<String> results;
            try {
                results = apply(reference, batch);
            } catch (RuntimeException | AssertionError e) {
                LOG.warn("A copy of {} threw in apply, so no crash is tested from there on", reference.name(), e);
                digest.run();
                break;
            }
            CapturedState expected = new CapturedState(reference, reorders);
            digest.run();
            Stored before = stored(subject);
            applyAfterOpen(subject, batch, results);
            checkUncommitted(subject, before);
            // The first write after an open may rewrite a header, which would keep a later append from being found.
            databases.of(subject).commit();
            before = stored(subject);
            applyAfterOpen(subject, batch, results);
            boolean changed = !expected.hasSameRows(before.state);
            changes += changed ? 1 : 0;
            checkCommit(subject, before, changed && changes <= TORN_COMMITS);
            requireState(expected, stored(subject), "the same commands give another state after a restart", REBUILD);
            subject = restart(subject, unopened.get());
        }
        databases.discard(reference);
        databases.discard(subject);
        return changes > 0;
    }

    /** Stops an instance cleanly, and opens its folder with {@code next}, which must find the same state. */
    public Replica restart(Replica running, Replica next) {
        Stored expected = stored(running);
        databases.of(running).sync();
        Path folder = databases.release(running);
        Replica restarted = databases.manage(next);
        databases.of(restarted).open(folder);
        Stored found = stored(restarted);
        String when = "after commit, sync, close and open, ";
        requireBookmark(expected, found, when, ONE_TRANSACTION + ", and open must return it unchanged");
        requireState(expected.state, found, when + "the state differs", REBUILD);
        return restarted;
    }

    /** Takes the views that replicas compare. After further commands, the result writes them and checks that they have not changed. */
    private static Runnable holdDigest(Replica replica) {
        byte[] now = Bytes.written(digestView(replica));
        Snapshot view = digestView(replica);
        byte[] rows = Bytes.written(contentsView(replica));
        Snapshot contents = contentsView(replica);
        return () -> {
            byte[] later = Bytes.written(view);
            if (!Arrays.equals(rows, Bytes.written(contents))) {
                throw new AssertionError("the contents changed before they were written. The view reads live data."
                        + " replicaContents() must fix what it sees before it returns, and write it in a fixed order");
            }
            if (!Arrays.equals(now, later)) {
                throw new AssertionError("a digest changed before it was written. The view reads live data."
                        + " replicaDigest() must copy the checksum before it returns");
            }
        };
    }

    private static Snapshot contentsView(Replica replica) {
        return Objects.requireNonNullElse(((OnDiskState) replica.machine()).replicaContents(), _ -> {});
    }

    private static Snapshot digestView(Replica replica) {
        Snapshot nothing = _ -> {};
        return Objects.requireNonNullElse(replica.machine().replicaDigest().view(() -> nothing), nothing);
    }

    private static List<String> apply(Replica replica, List<Transaction> batch) {
        List<String> results = new ArrayList<>();
        batch.forEach(transaction -> results.add(replica.resultOf(transaction)));
        return results;
    }

    private static void applyAfterOpen(Replica subject, List<Transaction> batch, List<String> expected) {
        for (int i = 0; i < batch.size(); i++) {
            String command = "after a restart, apply of " + batch.get(i).zxid();
            String result;
            try {
                result = subject.resultOf(batch.get(i));
            } catch (RuntimeException | AssertionError e) {
                throw new AssertionError(command + " threw " + e + ". " + REBUILD, e);
            }
            if (!result.equals(expected.get(i))) {
                throw new AssertionError(command + " returned " + result + " instead of " + expected.get(i) + ". "
                        + REBUILD + ". Otherwise apply is not deterministic");
            }
        }
    }

    /** Checks that neither a crash nor {@code close} keeps uncommitted changes. It leaves the subject at its last commit. */
    private void checkUncommitted(Replica subject, Stored committed) {
        TestDatabase database = databases.of(subject);
        database.sync();
        FolderImage image = imageOf(database);
        if (image != null) {
            String when = "after a crash between two commits, ";
            Stored found = recover(image);
            requireBookmark(committed, found, when, ONE_TRANSACTION);
            requireState(committed.state, found, when + "the database is not at its last commit", AUTO_COMMIT);
        }
        database.close();
        database.open(database.folder());
        Stored found = stored(subject);
        String when = "after close without a commit and another open, ";
        String advice = image == null ? AUTO_COMMIT + ". " + CLOSE_DISCARDS : CLOSE_DISCARDS;
        requireBookmark(committed, found, when, ONE_TRANSACTION);
        requireState(committed.state, found, when + "the state is not that of the last commit", advice);
    }

    private void checkCommit(Replica subject, Stored before, boolean torn) {
        TestDatabase database = databases.of(subject);
        database.sync();
        FolderImage old = torn ? imageOf(database) : null;
        database.commit();
        database.sync();
        FolderImage image = imageOf(database);
        if (image == null) {
            return;
        }
        Stored after = stored(subject);
        Stored found = recover(image);
        String when = "after commit, sync and a crash, ";
        boolean lost = !found.state.hasSameRows(after.state);
        requireBookmark(after, found, when, lost ? SYNC_IS_DURABLE : ONE_TRANSACTION + ", and " + SYNC_IS_DURABLE);
        boolean onlyBookmark = lost && found.state.hasSameRows(before.state);
        requireState(
                after.state,
                found,
                when + "the state differs",
                onlyBookmark ? ONE_TRANSACTION + ". " + REBUILD : REBUILD);
        if (old != null) {
            for (String file : image.changedSince(old)) {
                checkSeparateFile(file, old, image, before, after);
                checkTornAppend(file, old, image, before, after);
            }
        }
    }

    /** One mixture of old and new files may be impossible in a real crash, so both must show that the file is independent. */
    private void checkSeparateFile(String file, FolderImage old, FolderImage image, Stored before, Stored after) {
        Stored first = tryRecover(old.with(file, image));
        Stored last = first != null && first.mixes(after, before) ? tryRecover(image.with(file, old)) : null;
        if (last != null && last.mixes(before, after)) {
            throw new AssertionError("the bookmark is in the file " + file
                    + " and the changes are not, so a crash during commit can store only one of them. "
                    + ONE_TRANSACTION);
        }
    }

    /** Bisects what the commit appended to a file, such as the database's own log, for a prefix with half of the commit. */
    private void checkTornAppend(String file, FolderImage old, FolderImage image, Stored before, Stored after) {
        int invisible = 0;
        int visible = old.appendedUntil(file, image);
        for (int count = visible; count > invisible; count = (invisible + visible) >>> 1) {
            Stored found = tryRecover(old.withAppended(file, image, count));
            if (found != null && (found.mixes(before, after) || found.mixes(after, before))) {
                throw new AssertionError("a crash during commit, in the middle of its writes to " + file + ", stores "
                        + (found.hasBookmarkOf(before)
                                ? "the changes without the bookmark, so a restart applies them twice. "
                                : "the bookmark without the changes, so a restart loses them. ")
                        + ONE_TRANSACTION);
            }
            if (found != null && found.hasBookmarkOf(after)) {
                visible = count;
            } else {
                invisible = count;
            }
        }
    }

    private @Nullable FolderImage imageOf(TestDatabase database) {
        FolderImage image = FolderImage.of(database.folder());
        if (image == null && !warned) {
            warned = true;
            LOG.warn(
                    "The open database in {} is locked, too large or too busy to copy, so close stands in for a crash",
                    database.folder());
        }
        return image;
    }

    /** Opens the files with a new instance. */
    private Stored recover(FolderImage image) {
        Path folder = databases.newFolder();
        image.writeTo(folder);
        Replica replica = databases.manage(unopened.get());
        try {
            databases.of(replica).open(folder);
            return stored(replica);
        } catch (TestDatabase.CallFailure e) {
            throw new AssertionError(
                    "after a crash, " + e.getMessage() + ". open must recover a database that was not closed", e);
        } finally {
            databases.discard(replica);
        }
    }

    /** Returns null if the files cannot be read. They are a mixture that a real crash may never leave. */
    private @Nullable Stored tryRecover(FolderImage image) {
        try {
            return recover(image);
        } catch (RuntimeException | AssertionError _) {
            return null;
        }
    }

    private Stored stored(Replica replica) {
        CapturedState state = new CapturedState(replica, reorders);
        return new Stored(databases.of(replica).bookmark(), state);
    }

    private static void requireBookmark(Stored expected, Stored found, String when, String advice) {
        if (!found.hasBookmarkOf(expected)) {
            throw new AssertionError(when + "open returned " + (found.bookmark == null ? "null" : "other bytes")
                    + " instead of the last commit's bookmark. " + advice);
        }
    }

    private static void requireState(CapturedState expected, Stored found, String finding, String advice) {
        String difference = expected.difference(found.state);
        if (difference != null) {
            throw new AssertionError(finding + ": " + difference + ". " + advice);
        }
    }
}
