package io.zab.runtime.mount;

import io.zab.PeerId;
import io.zab.Snapshot;
import io.zab.StateMachine;
import io.zab.Transaction;
import io.zab.protocol.control.Announcement;
import io.zab.protocol.control.MachineKind;
import io.zab.protocol.control.MachineView;
import io.zab.protocol.control.MountVersion;
import io.zab.storage.RestoreFailures;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.BufferUnderflowException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The state machine with mount id 0: an application's own, the server's store, or none. Its records carry no name, so the
 * first data that a node meets decides whether the cluster's state machine is this node's.
 *
 * <p>The apply thread changes it. Any thread may use it as a {@link MachineView}.
 */
public final class UnnamedMachine implements MachineView {
    private static final byte[] NO_RESULT = {};

    /** What to do with a snapshot's section. */
    private enum Action {
        LOAD,
        TRY_LOAD,
        IGNORE,
        SKIP
    }

    /** Runs the state machine's {@code restore} on a section, and returns the number of bytes that it left unread. */
    interface Loader {
        long load() throws IOException;
    }

    private final MachineKind kind;
    private final BooleanSupplier votes;
    final SkippedState skipped;
    final StateMachine machine;

    /** What the listening peers have announced. Snapshots keep it, so that it is known for a voter that is down. */
    private final Map<PeerId, MachineKind> announced = new ConcurrentSkipListMap<>();

    /** Like {@link #announced}, but an entry outlasts the peer's restart. Confined to the apply thread. */
    private final Map<PeerId, MachineKind> lastKnown = new TreeMap<>();

    private volatile boolean used;

    public UnnamedMachine(@Nullable StateMachine machine, boolean mayVote, SkippedState skipped) {
        this(machine, mayVote, () -> mayVote, skipped);
    }

    /** @param votes tells a listening observer from a voter. It may change only with the applied state, as a snapshot's format does */
    public UnnamedMachine(
            @Nullable StateMachine machine, boolean mayVote, BooleanSupplier votes, SkippedState skipped) {
        this.kind = classify(machine, mayVote);
        this.machine = machine == null ? new StandInStore() : machine;
        this.votes = votes;
        this.skipped = skipped;
    }

    public static MachineKind classify(@Nullable StateMachine machine, boolean mayVote) {
        if (machine == null) {
            return mayVote ? MachineKind.STAND_IN : MachineKind.NONE;
        }
        return machine instanceof ServerStore ? MachineKind.KV : MachineKind.APP;
    }

    @Override
    public MachineKind kind() {
        return kind;
    }

    @Override
    public boolean isSkipped() {
        return skipped.contains(0);
    }

    @Override
    public boolean isIncomplete() {
        return !skipped.isEmpty();
    }

    @Override
    public boolean isUsed() {
        return used;
    }

    @Override
    public @Nullable MachineKind kindOf(PeerId peer) {
        return announced.get(peer);
    }

    public void onAnnouncement(PeerId peer, Announcement announcement) {
        if (announcement instanceof Announcement.OwnKind theirs) {
            announced.put(peer, theirs.kind());
            lastKnown.putAll(announced);
        }
    }

    public void onRegistration(PeerId peer) {
        announced.remove(peer);
    }

    List<PeerKind> snapshotKinds() {
        List<PeerKind> view = new ArrayList<>();
        announced.forEach((peer, theirs) -> view.add(new PeerKind(peer, theirs)));
        return view;
    }

    void restoreKinds(List<PeerKind> stored) {
        Map<PeerId, MachineKind> kinds = new TreeMap<>();
        stored.forEach(entry -> kinds.put(entry.peer(), entry.kind()));
        announced.putAll(kinds);
        lastKnown.putAll(kinds);
        announced.keySet().retainAll(kinds.keySet());
    }

    byte[] apply(Transaction transaction) throws IOException {
        if (!used || kind == MachineKind.STAND_IN) {
            if (skipped.contains(0) || !accepts(StandInStore.isCommand(transaction.payload()))) {
                skip();
                return NO_RESULT;
            }
            used = true;
        }
        return machine.apply(transaction);
    }

    /** Records that the state machine's database already holds data of the cluster. */
    void markUsed() {
        used = true;
    }

    private boolean accepts(boolean storeData) throws IOException {
        if (kind == MachineKind.APP) {
            return !storeData || !skipped.isAllowed() || writesLikeTheStore();
        }
        return storeData && kind != MachineKind.NONE;
    }

    /** An application may wrap the store, or have copied it from the examples. */
    private boolean writesLikeTheStore() throws IOException {
        ByteArrayOutputStream empty = new ByteArrayOutputStream();
        machine.snapshot().writeTo(new DataOutputStream(empty));
        return Arrays.equals(empty.toByteArray(), StandInStore.UNUSED);
    }

    private void skip() {
        skipped.add(
                sectionOf(kind),
                kind == MachineKind.KV
                        ? "the cluster has data for an application's own state machine, which a server cannot read"
                        : "the cluster has data for stateMachine(...), but this node was started without one");
    }

    /** Format 1 cannot omit the state, and a node that restores an unused one takes it for the cluster's. */
    boolean fitsFormat1() {
        return kind.acceptsWrites()
                && (used || kind != MachineKind.APP || (votes.getAsBoolean() && allRunApplications()));
    }

    /** A voter also keeps an application's initial state, unless a peer is known to be unable to read it. */
    boolean hasSection() {
        if (used) {
            return !skipped.contains(0);
        }
        return kind == MachineKind.APP && !skipped.isAllowed() && allRunApplications();
    }

    private boolean allRunApplications() {
        return lastKnown.values().stream().allMatch(MachineKind.APP::equals);
    }

    MountVersion section() {
        return sectionOf(kind == MachineKind.APP ? kind : MachineKind.KV);
    }

    /** In a snapshot, the kind serves as the name of mount 0. */
    private static MountVersion sectionOf(MachineKind kind) {
        return new MountVersion(0, kind.name(), 1);
    }

    Snapshot snapshot() {
        return machine.snapshot();
    }

    /**
     * Restores or skips a section.
     *
     * @param writer the section's name, which is empty in format 1, in place of it, and up to 0.3.0
     * @param again opens the section once more
     */
    void restore(String writer, InputStream state, SnapshotSection.Source again, Loader loader) throws IOException {
        switch (actionFor(writer, again)) {
            case LOAD -> {
                long unread = load(loader);
                // The snapshot of a node that had no state machine holds nothing to lose.
                if (unread > 0 && !(writer.isEmpty() && isUnusedStore(again))) {
                    throw RestoreFailures.unread(machine.getClass().getName(), unread);
                }
            }
            case TRY_LOAD -> tryLoad(loader);
            case SKIP -> skip();
            case IGNORE -> {}
        }
        state.transferTo(OutputStream.nullOutputStream());
    }

    /**
     * Decides by the first row that matches, and by this node's kind.
     *
     * <pre>
     *                                     APP                         KV, STAND_IN   NONE
     *   the node has data, or is a voter  LOAD
     *   an unnamed, unused store          TRY_LOAD                    IGNORE         IGNORE
     *   the node already skips mount 0    SKIP                        SKIP           SKIP
     *   a store's section                 SKIP, unless it wraps one   LOAD           SKIP
     *   an application's section          LOAD                        SKIP           SKIP
     * </pre>
     */
    private Action actionFor(String writer, SnapshotSection.Source section) throws IOException {
        if (kind == MachineKind.APP && (used || !skipped.isAllowed())) {
            return Action.LOAD;
        }
        if (writer.isEmpty() && isUnusedStore(section)) {
            return kind == MachineKind.APP ? Action.TRY_LOAD : Action.IGNORE;
        }
        if (isSkipped()) {
            return Action.SKIP;
        }
        return accepts(isStoreSection(writer, section)) ? Action.LOAD : Action.SKIP;
    }

    private static boolean isUnusedStore(SnapshotSection.Source section) throws IOException {
        try (DataInputStream in = section.open()) {
            return Arrays.equals(in.readNBytes(StandInStore.UNUSED.length + 1), StandInStore.UNUSED);
        }
    }

    private boolean isStoreSection(String writer, SnapshotSection.Source section) throws IOException {
        boolean named = writer.equals(MachineKind.KV.name());
        if (named || (!writer.isEmpty() && kind != MachineKind.KV)) {
            return named;
        }
        try (DataInputStream in = section.open()) {
            // Without a key, the layout is too common to withhold it from an application.
            return StandInStore.countKeys(in) >= (kind == MachineKind.APP ? 1 : 0);
        }
    }

    /** The bytes of an unused store could also be the application's. They are, if it reads exactly all of them. */
    private void tryLoad(Loader loader) throws IOException {
        ByteArrayOutputStream empty = new ByteArrayOutputStream();
        machine.snapshot().writeTo(new DataOutputStream(empty));
        try {
            used = load(loader) == 0 && !Arrays.equals(empty.toByteArray(), StandInStore.UNUSED);
        } catch (IOException | RuntimeException _) {
            used = false;
        }
        if (!used) {
            machine.restore(new DataInputStream(new ByteArrayInputStream(empty.toByteArray())));
        }
    }

    private long load(Loader loader) throws IOException {
        try {
            long unread = loader.load();
            used = true;
            return unread;
        } catch (IOException | UncheckedIOException | BufferUnderflowException e) {
            throw new IOException(machine.getClass().getName() + " threw " + RestoreFailures.explain(e), e);
        }
    }
}
