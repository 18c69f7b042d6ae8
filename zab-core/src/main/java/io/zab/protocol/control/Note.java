package io.zab.protocol.control;

import io.zab.PeerId;
import io.zab.VoterChange;
import io.zab.Zxid;
import io.zab.protocol.ChangeOutcome;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What one node sends to another beside the protocol's messages. A note is lost if its link breaks. */
public sealed interface Note {
    /** A note that the protocol thread handles. The others are handled on arrival. */
    sealed interface Queued extends Note {}

    /** A note that {@link Control} handles. */
    sealed interface ForControl extends Queued {}

    /** Passes a voter change to the leader. */
    record Change(long id, VoterChange change, long timeoutNanos) implements ForControl {}

    /** Replies to a {@link Change}. */
    record Changed(long id, ChangeOutcome outcome) implements ForControl {}

    /** States the payload limit that the sender asks for, or 0. */
    record PayloadRequest(int bytes) implements ForControl {}

    /** States whether the sender follows an edit of its peer list. */
    record ListEdit(boolean open) implements ForControl {}

    /** States the sender's standing, on each new link and after each change. */
    record OwnStanding(Standing standing) implements ForControl {}

    /**
     * States what the sender knows of lost files, after each change. A new link begins with neither flag.
     *
     * @param own whether the sender has lost files of its data directory
     * @param quorum whether it or a voter linked to it has, and the other voters among those are no quorum
     */
    record FilesLost(boolean own, boolean quorum) implements ForControl {}

    /** Lists the sender's pending steps, and replaces its earlier list. */
    record PendingSteps(List<UpgradeStep> steps) implements ForControl {}

    /** Asks a voter to lift its holds for a moment, because an operator is finishing the upgrade. */
    record Finish() implements ForControl {}

    /** States the layout of a mount's commands, on each new link. The driver handles it. */
    record Layout(int mount, ByteBuffer compressed) implements Queued {}

    /**
     * States the heap of a node with a record, before its abilities on each new link and after a change. The driver handles it.
     *
     * @param capacityBytes the state that this heap holds
     * @param scale the heap that the records take there, as a multiple of their size; less than 1 if that is unknown
     * @param entryBytes what that size counts for each entry beside its key and value, which depends on the release
     */
    record Heap(long heapBytes, long capacityBytes, float scale, int entryBytes) implements Queued {}

    /** States how far a leader has applied the log, if that is before a read index that it sends. The driver handles it. */
    record LeaderApplied(Zxid position) implements Queued {}

    /** Asks a voter to lead, because the leader has been before this commit point for a lease. The driver handles it. */
    record LeaderLags(Zxid position) implements Queued {}

    /** Agrees to a {@link LeaderLags}. The driver handles it. */
    record Volunteer() implements Queued {}

    /** Replies to a {@link LeaderLags} that the sender keeps up, but has handed over too recently to lead. The driver handles it. */
    record KeepsUp() implements Queued {}

    /** States which later additions the sender understands, before its standing on each new link. */
    record Abilities(int bits) implements Queued {
        // Bit 1 is reserved, because 0.16.0 sets it.

        /** The sender's transport carries a {@code TimedPing}. */
        public static final int TIMED_PINGS = 2;

        /** The sender is a dial-only observer that wants each batch only with its commit point (rule O7). */
        public static final int COMMITTED_BATCHES = 4;
    }

    /** Asks a voter whether it has rejected these commands too, which have failed at the sender. The driver handles it. */
    record FailureQuestion(List<Zxid> commands) implements Note {
        public static final int COMMANDS_MAX = 1024;

        public Zxid last() {
            return commands.getLast();
        }
    }

    /** Replies to the {@link FailureQuestion} that ends with this command. The driver handles it. */
    record FailureAnswer(Zxid last, Finding finding) implements Note {
        /** The order is that of the codes on the wire. */
        public enum Finding {
            /** The sender has rejected all those commands. */
            REJECTED,
            /** It has applied at least one. */
            APPLIED,
            UNKNOWN
        }
    }

    /** Asks the leader to transfer its leadership. */
    record Move(long id, PeerId target) implements ForControl {}

    /** Replies to a {@link Move}. The failure is null if the target leads. */
    record Moved(long id, @Nullable String failure) implements ForControl {}

    /** One step in copying the state at a log position. The driver handles it, because it decides nothing. */
    record Transfer(Step step, long position, int index, ByteBuffer bytes) implements Note {
        /** The order is that of the codes on the wire. */
        public enum Step {
            PULL,
            CHUNK,
            END,
            FAILED
        }
    }

    default byte[] encode() {
        return NoteCodec.encode(this);
    }

    /**
     * Returns null for a kind of note that a later version has added.
     *
     * @throws IOException if the note is malformed
     */
    static @Nullable Note decode(byte[] bytes) throws IOException {
        return NoteCodec.decode(bytes);
    }
}
