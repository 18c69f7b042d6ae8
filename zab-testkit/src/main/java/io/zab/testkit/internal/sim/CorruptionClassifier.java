package io.zab.testkit.internal.sim;

import io.zab.PeerId;
import io.zab.Zxid;
import io.zab.message.Batch;
import io.zab.message.Place;
import io.zab.message.Recovered;
import io.zab.message.SnapshotHeader;
import io.zab.storage.Inspection;
import io.zab.storage.Store;
import io.zab.testkit.internal.disk.Rot;
import io.zab.testkit.internal.disk.SimDisk;
import io.zab.testkit.internal.model.Violation;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.function.BiPredicate;

/**
 * Classifies corruptions of a disk in its current state. Each is tried on two copies: one as a running process sees the
 * disk, and one as a power loss would leave it. The uncorrupted contents are read only once.
 */
final class CorruptionClassifier {
    private record Opened(Recovered recovered, List<Batch> content) {}

    /**
     * The disk without corruption.
     *
     * @param ofMedia whether this is the state after a power loss
     * @param bound corruption up to this zxid cannot be mistaken for a torn write
     * @param boundBySlot the same bound for when the whole end of the log is lost
     * @param tornSlot whether a write of {@code meta} was torn, which leaves only one good copy
     */
    private record Intact(boolean ofMedia, Zxid bound, Zxid boundBySlot, boolean tornSlot, Opened opened) {}

    private final SimDisk disk;
    private final PeerId peer;
    private final int segmentBytes;
    private final DurabilityProof proof;
    private final BiPredicate<Recovered, List<Batch>> leftByCrash;
    private final Intact inCache;
    private final Intact onMedia;

    /**
     * @param proof the part of the log that must not be mistaken for a torn write, whatever the directory reports
     * @param leftByCrash whether the crash of the last process alone could have left this history
     */
    CorruptionClassifier(
            SimDisk disk,
            PeerId peer,
            int segmentBytes,
            DurabilityProof proof,
            BiPredicate<Recovered, List<Batch>> leftByCrash) {
        this.disk = disk;
        this.peer = peer;
        this.segmentBytes = segmentBytes;
        this.proof = proof;
        this.leftByCrash = leftByCrash;
        this.inCache = intact(false);
        this.onMedia = intact(true);
    }

    private Intact intact(boolean ofMedia) {
        SimDisk copy = copy(ofMedia);
        try {
            Inspection inspection = Inspection.of(copy);
            boolean tornSlot = inspection.notes().stream().anyMatch(note -> note.startsWith("meta: "));
            Opened opened = open(copy);
            // The proof is outdated if the log was truncated and the process ended before it saw the completion.
            boolean cut = opened.recovered.range().lacks(new Place(proof.byGroups(), 0));
            Zxid bound = cut ? inspection.bound() : Zxid.max(inspection.bound(), proof.byGroups());
            return new Intact(ofMedia, bound, cut ? Zxid.NONE : proof.bySlot(), tornSlot, opened);
        } catch (IOException | RuntimeException e) {
            throw Violation.of("Corruption", "peer %s cannot open its uncorrupted directory: %s", peer, e);
        }
    }

    /** @throws Violation if recovery accepts the corrupt data or refuses to open the directory */
    CorruptionVerdict of(Rot corruption) {
        CorruptionVerdict read = of(corruption, inCache);
        // Unsynced data proves nothing after a power loss.
        CorruptionVerdict lost = of(corruption, onMedia);
        return lost == CorruptionVerdict.LOOKS_TORN || read == CorruptionVerdict.LOOKS_TORN
                ? CorruptionVerdict.LOOKS_TORN
                : lost == CorruptionVerdict.DETECTED ? CorruptionVerdict.DETECTED : read;
    }

    private CorruptionVerdict of(Rot corruption, Intact intact) {
        SimDisk corrupted = copy(intact.ofMedia);
        corrupted.corrupt(corruption);
        Opened after;
        try {
            after = open(corrupted);
        } catch (IOException | RuntimeException e) {
            throw Violation.of(
                    "Corruption", "peer %s cannot open its directory after corruption (%s): %s", peer, corruption, e);
        }
        Recovered was = intact.opened.recovered;
        Recovered is = after.recovered;
        if (!is.storage().equals(was.storage())) {
            return CorruptionVerdict.DETECTED;
        }
        if (isSame(intact.opened, after)) {
            return CorruptionVerdict.HARMLESS;
        }
        Zxid bound = corruption.takesTheEndOf("log/") ? intact.boundBySlot : intact.bound;
        boolean tail = is.promise().equals(was.promise())
                && !is.range().last().isBefore(bound)
                && is.range().last().isBefore(was.range().last());
        // A torn slot has only one good copy, and its contents have not been acknowledged yet.
        boolean slot = corruption.takesMoreThanABitOf("meta") || intact.tornSlot && corruption.touches("meta");
        // The previous slot may lack an accepted epoch or a truncation that just began, but no records, unless the log
        // is corrupt too.
        boolean holdsAtLeastAsMuch = !is.range().last().isBefore(was.range().last())
                || corruption.besides() != null
                        && (corruption.touches("log/") || corruption.besides().touches("meta"));
        if (tail || slot && holdsAtLeastAsMuch && !(proof.hasTwoMetaCopies() && corruption.besides() == null)) {
            return CorruptionVerdict.LOOKS_TORN;
        }
        // A slot that was being written when the process ended may legitimately be missing.
        if (corruption.touches("meta") && leftByCrash.test(is, after.content)) {
            return CorruptionVerdict.LOOKS_TORN;
        }
        throw Violation.of("Corruption", "undetected corruption (%s): recovered %s instead of %s", corruption, is, was);
    }

    /** Compares recovered states, ignoring log records covered by the snapshot, which may be deleted at any time. */
    private static boolean isSame(Opened before, Opened after) {
        Recovered was = before.recovered;
        Recovered is = after.recovered;
        int older = before.content.size() - after.content.size();
        SnapshotHeader snapshot = is.snapshot();
        return is.promise().equals(was.promise())
                && Objects.equals(snapshot, was.snapshot())
                && is.configurations().equals(was.configurations())
                && is.range().last().equals(was.range().last())
                && (older == 0
                        || older > 0 && snapshot != null && !is.range().base().isAfter(snapshot.zxid()))
                && before.content.subList(older, before.content.size()).equals(after.content);
    }

    private SimDisk copy(boolean ofMedia) {
        return disk.copy(ofMedia, Randoms.of(0, "copy"));
    }

    private Opened open(SimDisk copy) throws IOException {
        try (Store store =
                SimDirectories.PRODUCTION.open(copy, peer, segmentBytes, Randoms.of(0, "storage of a copy"))) {
            return new Opened(store.recovered(), OpenedLog.content(store));
        }
    }
}
