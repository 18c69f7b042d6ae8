package io.zab.protocol.control;

import io.zab.PeerId;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Knows across restarts whether this node's peer list was edited since the voters last changed. Not thread-safe. */
public final class ListHistory {
    /**
     * What a node remembers of its peer list. The ids are only compared, so they stay text.
     *
     * @param settled the last list that asks for no change
     * @param listed the list of the last start, which is an open edit if it differs from {@code settled}
     * @param voters the voters when the node first started with an open edit
     */
    public record Stored(String settled, String listed, String voters) {}

    enum State {
        /** The list asks for no change, even if it differs from the voters. */
        SETTLED,
        EDITED,
        /** The list omits a voter, and the directory does not show whether the list or the voters were changed. */
        UNKNOWN
    }

    private final Set<PeerId> ids;
    private final String listed;
    private State state = State.SETTLED;
    private String votersAtEdit = "";

    /** Creates a history that asks for no change, unless {@link #load} finds an edit. */
    public ListHistory(Set<PeerId> listed) {
        this.ids = listed;
        this.listed = text(listed);
    }

    /**
     * Compares the list with that of the last start. Returns what the driver must store before the node starts, or null.
     *
     * @param found what the last start stored, or null
     * @param voters the voters that the directory records; none if it is empty
     * @param restored whether the node follows its list, a restore chose those voters, and no change has followed
     */
    public @Nullable Stored load(@Nullable Stored found, Set<PeerId> voters, boolean restored) {
        boolean omitsVoter = !ids.containsAll(voters);
        String current = text(voters);
        // The operator did not ask for a restore's single voter, so a longer list counts as an edit.
        boolean grows = restored && !omitsVoter && !current.equals(listed);
        Stored stored = grows ? new Stored(current, current, "[]") : found;
        if (stored == null && omitsVoter) {
            state = State.UNKNOWN;
            return null;
        }
        Stored next = settledList();
        boolean differs = !voters.isEmpty() && !current.equals(listed);
        if (stored != null && differs && !stored.settled().equals(listed)) {
            state = State.EDITED;
            votersAtEdit = stored.listed().equals(listed) ? stored.voters() : current;
            next = new Stored(stored.settled(), listed, votersAtEdit);
        }
        return next.equals(stored) ? null : next;
    }

    /** Reports that the stored history could not be read or written. */
    public void markUnknown() {
        state = State.UNKNOWN;
    }

    State state() {
        return state;
    }

    /** Whether a voter change followed the edit. It either carried the edit out, or is the operator's later decision. */
    boolean isSupersededBy(Set<PeerId> voters) {
        return !votersAtEdit.equals(text(voters));
    }

    /** Ends the edit, and returns what to store. */
    Stored settle() {
        state = State.SETTLED;
        return settledList();
    }

    private Stored settledList() {
        return new Stored(listed, listed, "[]");
    }

    private static String text(Set<PeerId> ids) {
        return new TreeSet<>(ids).toString();
    }
}
