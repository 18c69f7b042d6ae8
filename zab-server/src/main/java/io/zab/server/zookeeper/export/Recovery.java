package io.zab.server.zookeeper.export;

import io.zab.server.zookeeper.export.TreeExport.Tolerance;
import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.server.DataTree;
import org.apache.zookeeper.server.TxnLogEntry;
import org.apache.zookeeper.txn.TxnDigest;
import org.apache.zookeeper.txn.TxnHeader;
import org.jspecify.annotations.Nullable;

/** Rebuilds a server's last state from its newest intact snapshot and the logs, and checks that nothing is missing. */
final class Recovery {
    private final LoadedSnapshot snapshot;
    private final Set<Tolerance> tolerated;
    private final List<String> warnings;
    /** Describes the newer, corrupt snapshots whose zxid the logs have not reached yet. */
    private final TreeMap<Long, String> uncovered;

    private long zxid;
    private long lastLogged = -1;
    /** A log whose end is missing, unless the next transaction shows that it lost nothing. */
    private @Nullable Path truncated;

    private @Nullable Path torn;
    /** The zxid at which the latest comparison of digests failed, or 0. */
    private long wrongDigest;
    /** The zxid before a change of epoch that no digest has confirmed, or -1. Its counter need not be the epoch's last. */
    private long unconfirmedEnd = -1;

    private Recovery(
            LoadedSnapshot snapshot, TreeMap<Long, String> uncovered, Set<Tolerance> tolerated, List<String> warnings) {
        this.snapshot = snapshot;
        this.uncovered = uncovered;
        this.tolerated = tolerated;
        this.warnings = warnings;
        this.zxid = snapshot.zxid;
    }

    /** Recovers the state, and adds to {@code warnings} what the operator should know about it. */
    static Recovery run(SourceFiles source, Set<Tolerance> tolerated, List<String> warnings) throws IOException {
        LogReader.raiseDecoderLimit();
        TreeMap<Long, String> corrupt = new TreeMap<>();
        LoadedSnapshot snapshot = newestIntactSnapshot(source, corrupt);
        Recovery recovery =
                new Recovery(snapshot, new TreeMap<>(corrupt.tailMap(snapshot.zxid, false)), tolerated, warnings);
        recovery.compareSnapshotDigest();
        for (SourceFiles.Entry log : source.logsAfter(snapshot.zxid)) {
            try (SourceFiles.Copy copy = source.copy(log);
                    LogReader reader = new LogReader(copy.path(), log.path())) {
                recovery.replay(log, reader);
            }
        }
        recovery.requireCompleteLogs();
        recovery.reportDoubts();
        corrupt.values().forEach(problem -> warnings.add(problem + ". An older snapshot and the logs replaced it."));
        return recovery;
    }

    private static LoadedSnapshot newestIntactSnapshot(SourceFiles source, TreeMap<Long, String> corrupt)
            throws IOException {
        List<SourceFiles.Entry> snapshots = source.snapshots();
        for (int i = snapshots.size() - 1; i >= 0; i--) {
            SourceFiles.Entry entry = snapshots.get(i);
            SourceFiles.Copy copy = source.copy(entry);
            try (copy) {
                return LoadedSnapshot.read(copy.path(), entry.zxid());
            } catch (IOException e) {
                String reason = e instanceof EOFException ? "it ends early" : e.getMessage();
                corrupt.put(entry.zxid(), entry.path() + " is corrupt (" + reason + ")");
            }
        }
        throw ExportException.corrupt(corrupt.lastEntry().getValue() + ", and no older snapshot is intact");
    }

    private void replay(SourceFiles.Entry log, LogReader reader) throws IOException {
        lastLogged = Math.max(lastLogged, log.zxid() - 1);
        for (TxnLogEntry entry = reader.next(); entry != null; entry = reader.next()) {
            long next = entry.getHeader().getZxid();
            lastLogged = Math.max(lastLogged, next);
            torn = null;
            if (next > snapshot.zxid || zxid > snapshot.zxid) {
                advance(next, log.path());
                apply(entry, log.path());
            }
        }
        if (reader.tail() == LogReader.Tail.TRUNCATED) {
            truncated = log.path();
        } else if (reader.tail() == LogReader.Tail.TORN) {
            torn = log.path();
        }
    }

    private void advance(long next, Path log) throws ExportException {
        if (next == zxid + 1) {
            truncated = null;
        } else if (Zxids.beginsLaterEpoch(zxid, next)) {
            unconfirmedEnd = zxid;
        } else {
            throw ExportException.corrupt(describeCorruptSnapshot() + "transactions are missing or out of order: " + log
                    + " continues with zxid " + Zxids.format(next) + " after " + Zxids.format(zxid));
        }
        zxid = next;
        uncovered.remove(next);
    }

    private void apply(TxnLogEntry entry, Path log) throws ExportException {
        TxnHeader header = entry.getHeader();
        if (header.getType() == ZooDefs.OpCode.createSession) {
            snapshot.sessions.put(header.getClientId(), 0);
        } else if (header.getType() == ZooDefs.OpCode.closeSession) {
            snapshot.sessions.remove(header.getClientId());
        }
        try {
            // A failure in the result is normal where the snapshot already holds the transaction.
            snapshot.tree.processTxn(header, entry.getTxn());
        } catch (RuntimeException e) {
            throw ExportException.corrupt(
                    "transaction " + Zxids.format(zxid) + " in " + log + " cannot be applied (" + e + ")");
        }
        compareSnapshotDigest();
        TxnDigest digest = entry.getDigest();
        if (digest != null && digest.getVersion() == LoadedSnapshot.DIGEST_VERSION && zxid >= snapshot.endZxid) {
            compareDigest(digest.getTreeDigest());
        }
    }

    private void compareSnapshotDigest() {
        LoadedSnapshot.Digest digest = snapshot.digest;
        if (digest != null && digest.zxid() == zxid) {
            compareDigest(digest.value());
        }
    }

    /** A digest covers the whole tree, so a match overrules earlier findings. */
    private void compareDigest(long expected) {
        wrongDigest = snapshot.tree.getTreeDigest() == expected ? 0 : zxid;
        unconfirmedEnd = -1;
    }

    private void requireCompleteLogs() throws ExportException {
        if (!uncovered.isEmpty()) {
            throw ExportException.corrupt(
                    describeCorruptSnapshot() + "the logs lack its zxid " + Zxids.format(uncovered.lastKey()));
        }
        // A later log may be missing too if the logs do not even reach the snapshot.
        if (zxid < snapshot.endZxid || (lastLogged < zxid && !Zxids.isStartOfEpoch(zxid))) {
            throw new ExportException(
                    "a log is missing: the snapshot reaches zxid " + Zxids.format(snapshot.endZxid)
                            + ", but the logs end before it",
                    "Check --log-dir, or export another server of the ensemble. A follower also looks like this until the first"
                            + " write after it has received the leader's snapshot");
        }
    }

    private String describeCorruptSnapshot() {
        return uncovered.isEmpty() ? "" : uncovered.lastEntry().getValue() + ", and ";
    }

    private void reportDoubts() throws ExportException {
        if (truncated != null) {
            refuseUnless(
                    Tolerance.TRUNCATED_LOG,
                    truncated + " is truncated, so transactions may be missing",
                    "Copy the file again. If it is the original of a server that crashed, add --accept-truncated-log");
        }
        if (wrongDigest != 0) {
            refuseUnless(
                    Tolerance.WRONG_DIGEST,
                    "the tree at zxid " + Zxids.format(wrongDigest) + " does not match ZooKeeper's digest",
                    "A log may be missing or belong to another server. Export another server of the ensemble."
                            + " If all of them fail this way, add --ignore-digest");
        }
        if (torn != null) {
            warnings.add("The last record of " + torn + " is incomplete, as after a crash. It was left out.");
        }
        if (unconfirmedEnd >= 0) {
            warnings.add("A new epoch begins after zxid " + Zxids.format(unconfirmedEnd)
                    + ", and the logs have no digest to show that nothing is missing there."
                    + " Check that another server exports an identical file.");
        }
    }

    private void refuseUnless(Tolerance tolerance, String problem, String remedy) throws ExportException {
        if (!tolerated.contains(tolerance)) {
            throw new ExportException(problem, remedy);
        }
        warnings.add("Accepted on request: " + problem + ".");
    }

    DataTree tree() {
        return snapshot.tree;
    }

    Set<Long> sessions() {
        return snapshot.sessions.keySet();
    }

    long zxid() {
        return zxid;
    }
}
