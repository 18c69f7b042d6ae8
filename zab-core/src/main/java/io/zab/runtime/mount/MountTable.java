package io.zab.runtime.mount;

import io.zab.CommandRejectedException;
import io.zab.ComparableState;
import io.zab.SizedState;
import io.zab.Snapshot;
import io.zab.StateMachine;
import io.zab.Transaction;
import io.zab.VersionedSchema;
import io.zab.Zxid;
import io.zab.protocol.control.MachineKind;
import io.zab.protocol.control.MountVersion;
import io.zab.runtime.layout.MountLayouts;
import io.zab.runtime.layout.OldLayoutFiles;
import io.zab.runtime.layout.SnapshotLayouts;
import io.zab.runtime.layout.StoredLayouts;
import io.zab.runtime.support.Rejection;
import io.zab.storage.Checkpoint;
import io.zab.storage.RestoreFailures;
import io.zab.storage.WholeRestore;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A node's state machines, and the replicated record of which mounts are active. It routes transactions and combines
 * the machines' snapshots. Confined to the apply thread.
 *
 * <p>A snapshot of format 1 is the bytes of the {@link UnnamedMachine}. Format 2 is a 32-bit count, then a
 * {@link MountVersion} and a {@link SnapshotSection} for each state machine that has data, an empty section for an active
 * {@link MountVersion#RECORD_FORMAT}, and then a {@link SnapshotEnd}.
 * Format 3 is a {@link SkippedState} followed by format 2. Format 4 is a {@link DeferredReplay}. Format 5 is a {@link Checkpoint}.
 */
public final class MountTable {
    /** Higher ids belong to zab's own mounts. */
    public static final int APPLICATION_ID_MAX = MountVersion.APPLICATION_ID_MAX;

    private static final byte[] NO_RESULT = {};
    private static final String LOAD_ADVICE = "Load it with the release that wrote it, or a later one";

    private final UnnamedMachine application;
    private final SkippedState skipped;
    private final Map<Integer, MountSpec> mounts = new TreeMap<>();
    private final Map<Integer, MountVersion> active = new TreeMap<>();
    private final Consumer<MountVersion> onActive;
    private final OpenViews openViews = new OpenViews();

    /** By id, for the application's state machines; see {@link #inputBytes}. */
    private final long[] inputBytes = new long[APPLICATION_ID_MAX + 1];

    /** The ids of the state machines that have received a command. */
    private final BitSet applied = new BitSet();

    private MountedDatabase database = MountedDatabase.NONE;
    private int databaseMount = MountedDatabase.NO_MOUNT;
    private BiFunction<Integer, Snapshot, Snapshot> watcher = (_, view) -> view;
    private boolean inApply;
    private @Nullable OldLayoutFiles layoutFiles;
    private @Nullable MountLayouts mountLayouts;
    private boolean inStoredRestore;
    private boolean snapshotLacksLayouts;

    /** While {@link #restoreStored} runs, the layouts for a snapshot that does not end with any. */
    private SnapshotLayouts.Source layoutsInFile = _ -> StoredLayouts.NONE;

    /** Creates a table that never skips data. */
    public MountTable(@Nullable StateMachine application, List<MountSpec> mounts, Consumer<MountVersion> onActive) {
        this(mounts, new UnnamedMachine(application, true, new SkippedState(() -> false, _ -> {})), onActive);
    }

    public MountTable(List<MountSpec> mounts, UnnamedMachine application, Consumer<MountVersion> onActive) {
        this.application = application;
        this.skipped = application.skipped;
        this.onActive = onActive;
        mounts.forEach(mount -> this.mounts.put(mount.id(), mount));
    }

    /** Call this before the first transaction or restore. */
    public void useDatabase(MountedDatabase opened) {
        database = opened;
        databaseMount = opened.mount();
    }

    /** Call this before the first restore or transaction from a data directory. */
    public void useLayoutFiles(MountLayouts ofCommands, OldLayoutFiles ofSnapshots) {
        mountLayouts = ofCommands;
        layoutFiles = ofSnapshots;
    }

    public List<MountSpec> mounts() {
        return List.copyOf(mounts.values());
    }

    /** Returns whether a record codec has read the stored snapshot, which has no layouts to check the next release against. */
    public boolean snapshotLacksLayouts() {
        return snapshotLacksLayouts;
    }

    /** The node has begun a snapshot that will replace the stored one. */
    public void onOwnSnapshot() {
        snapshotLacksLayouts = false;
    }

    public MountedDatabase database() {
        return database;
    }

    /** Applies a transaction and returns its result or a {@link Rejection}. Any other exception is passed on. */
    public @Nullable Object apply(int id, Transaction transaction) throws IOException {
        if (id == databaseMount && !database.admits(transaction)) {
            return NO_RESULT; // The process that proposed it has ended.
        }
        if (id == MountVersion.ACTIVATION_MOUNT) {
            applyActivation(transaction);
            return null;
        }
        inApply = id <= APPLICATION_ID_MAX;
        try {
            return applyCommand(id, transaction);
        } catch (CommandRejectedException e) {
            return new Rejection(e);
        } finally {
            inApply = false;
        }
    }

    /** Returns whether a state machine of the application is applying a command or migrating its schema. */
    public boolean isInApply() {
        return inApply;
    }

    private @Nullable Object applyCommand(int id, Transaction transaction) throws IOException {
        long bytes = 1L + transaction.payload().limit();
        if (id == 0) {
            markApplied(id, application.machine);
            byte[] result = application.apply(transaction);
            countInput(id, application.isUsed() ? bytes : 0);
            return result;
        }
        // A correct node proposes nothing for an inactive mount. Every node ignores such a record alike.
        MountSpec mount = activeMount(id);
        if (mount == null) {
            return null;
        }
        countInput(id, bytes);
        Object command = decode(mount, transaction);
        markApplied(id, mount.machine());
        return mount.apply(command, transaction);
    }

    private void markApplied(int id, Object instance) {
        if (!applied.get(id)) {
            applied.set(id);
            UsedInstances.markApplied(instance);
        }
    }

    private void applyActivation(Transaction transaction) throws IOException {
        MountVersion wanted = MountVersion.decode(transaction.payload());
        MountVersion before = active.get(wanted.id());
        MountSpec mount = activate(wanted);
        if (!inStoredRestore) {
            recordActiveVersions();
        }
        if (mount != null
                && mount.machine() instanceof VersionedSchema schema
                && (before == null || before.version() < wanted.version())
                && database.admits(transaction)) {
            inApply = true;
            try {
                schema.migrateSchema(wanted.version(), transaction);
            } finally {
                inApply = false;
            }
        }
    }

    /** Brings the schema of a database that may have missed an activation to the active version. */
    public void migrateDatabase(Transaction activation) {
        MountSpec mount = mounts.get(database.mount());
        MountVersion version = active.get(database.mount());
        if (mount != null
                && version != null
                && mount.machine() instanceof VersionedSchema schema
                && database.admits(activation)) {
            schema.migrateSchema(version.version(), activation);
        }
    }

    private void countInput(int id, long bytes) {
        if (id <= APPLICATION_ID_MAX) {
            inputBytes[id] += bytes;
        }
    }

    /** A snapshot may be compressed, so any content counts as much input. */
    private void countSnapshot(int id, boolean hasContent) {
        countInput(id, hasContent ? Integer.MAX_VALUE : 0);
        MountSpec mount = mounts.get(id);
        if (hasContent && (id == 0 || mount != null)) {
            UsedInstances.markRestored(mount == null ? application.machine : mount.machine());
        }
    }

    /**
     * Returns about how many bytes of commands one of the {@link #applicationMachines} has received. It is at least {@code
     * Integer.MAX_VALUE} once the state machine has restored a snapshot that was not empty.
     */
    public long inputBytes(int id) {
        return inputBytes[id];
    }

    /** Returns the state machines that are not zab's own. */
    public List<Machine> applicationMachines() {
        return machines(false).stream()
                .filter(machine -> machine.mount().id() == 0
                        ? application.kind() == MachineKind.APP
                        : machine.mount().id() <= APPLICATION_ID_MAX)
                .toList();
    }

    /** Lets {@code watcher} wrap each view of {@link #snapshot}. It receives the state machine's id. */
    public void watchSnapshots(BiFunction<Integer, Snapshot, Snapshot> watcher) {
        this.watcher = watcher;
    }

    private static Object decode(MountSpec mount, Transaction transaction) {
        try {
            return mount.decode(transaction);
        } catch (IOException | RuntimeException e) {
            String advice = StateMachineFailure.adviseOnDecoding(
                    e,
                    "Start it with a release whose codec and constructors accept every command ever proposed,"
                            + " which loses nothing");
            String what = "the codec of " + mount.descriptor().label() + " cannot decode transaction "
                    + transaction.zxid() + ": " + e;
            throw new StateMachineFailure(
                    what + ". This node stops; its data is intact. " + advice + ". "
                            + StateMachineFailure.lastResort(transaction.zxid()),
                    what + ". " + LOAD_ADVICE,
                    e);
        }
    }

    public SkippedState skipped() {
        return skipped;
    }

    /** Returns null if this node has no state machine for it. A lower version stops any node, because its users would see stale state. */
    private @Nullable MountSpec activate(MountVersion wanted) {
        if (wanted.isRecordFormat()) {
            activateRecordFormat(wanted);
            return null;
        }
        MountSpec mount = mounts.get(wanted.id());
        String uses = "the cluster uses version " + wanted.version() + " of " + wanted.label() + ", but this node ";
        if (mount == null) {
            skipped.add(
                    wanted,
                    uses + "was started without it. Set "
                            + skipped.settingNames.apply("mount(...) for \"" + wanted.name() + "\""));
            return null;
        } else if (!mount.name().equals(wanted.name())) {
            skipped.add(wanted, uses + "has \"" + mount.name() + "\" under that id");
            return null;
        } else if (mount.version() < wanted.version()) {
            throw mismatch(
                    uses + "has only version " + mount.version(),
                    "it has version " + wanted.version() + " of " + wanted.label() + ", but the given mount has only"
                            + " version " + mount.version() + ". " + LOAD_ADVICE);
        }
        MountVersion before = active.get(wanted.id());
        if (before == null || before.version() < wanted.version()) {
            requireSameLayout(mount, wanted.version());
            active.put(wanted.id(), wanted);
            onActive.accept(wanted);
        }
        return mount;
    }

    /** Every format is always decoded, so this step changes no verdict. It only permits the proposers to write the new one. */
    private void activateRecordFormat(MountVersion wanted) {
        if (wanted.version() > MountVersion.RECORD_FORMAT.version()) {
            String what = "version " + wanted.version() + " of " + wanted.label() + ", which needs a later zab";
            throw new StateMachineFailure(
                    "the cluster uses " + what + ". This node stops; its data is intact. Upgrade it",
                    "it has " + what + ". " + LOAD_ADVICE,
                    new IllegalStateException(what));
        }
        if (active.putIfAbsent(wanted.id(), wanted) == null) {
            onActive.accept(wanted);
        }
    }

    private void requireSameLayout(MountSpec mount, int version) {
        String refusal = mountLayouts == null
                ? null
                : mountLayouts.refusal(mount, version, "Use the release that activated that version");
        if (refusal != null) {
            throw new StateMachineFailure(refusal, new IllegalStateException(refusal));
        }
    }

    private void recordActiveVersions() {
        MountLayouts layouts = mountLayouts;
        if (layouts != null) {
            active.forEach((id, version) -> layouts.onActive(id, version.version()));
        }
    }

    /** Returns 0 if no version is active. */
    int activeVersion(int id) {
        MountVersion version = active.get(id);
        return version == null ? 0 : version.version();
    }

    static StateMachineFailure mismatch(String what) {
        return mismatch(what, what);
    }

    private static StateMachineFailure mismatch(String what, String offlineMessage) {
        return new StateMachineFailure(
                what + ". This node stops; its data is intact. Start it with the same state machines as the other"
                        + " nodes",
                offlineMessage,
                new IllegalStateException(what));
    }

    /** A state machine, with the version that this node runs. */
    public record Machine(MountVersion mount, ComparableState state, Supplier<Snapshot> snapshot) {}

    /** Returns this node's state machines, or only those that hold data of the cluster. */
    public List<Machine> machines(boolean onlyInUse) {
        List<Machine> all = new ArrayList<>();
        if (!onlyInUse || (application.isUsed() && !skipped.contains(0))) {
            all.add(new Machine(MountVersion.APPLICATION, application.machine, committed(application::snapshot)));
        }
        for (MountSpec mount : mounts.values()) {
            if (!onlyInUse || active.containsKey(mount.id())) {
                all.add(new Machine(mount.descriptor(), mount.machine(), committed(mount.machine()::snapshot)));
            }
        }
        return all;
    }

    private Supplier<Snapshot> committed(Supplier<Snapshot> snapshot) {
        return () -> {
            database.commit();
            return snapshot.get();
        };
    }

    /** Returns the size of the state machines that report one. */
    public long stateBytes() {
        long bytes = application.machine instanceof SizedState sized ? sized.stateBytes() : 0;
        for (MountSpec mount : mounts.values()) {
            bytes += mount.machine() instanceof SizedState sized ? sized.stateBytes() : 0;
        }
        return bytes;
    }

    /** Returns what to do after a state machine threw. Only a database can have another cause than a bug. */
    public String advise(int id, Throwable failure, String ifBug) {
        return id == databaseMount ? database.advise(failure, ifBug) : ifBug;
    }

    /** Names a state machine for an error message. */
    public String describe(int id) {
        MountSpec mount = mounts.get(id);
        return mount == null
                ? "the state machine"
                : "the state machine of " + mount.descriptor().label();
    }

    /** Format 1 has no room for layouts, so an application's state never has it. */
    public int snapshotFormat() {
        if (!skipped.isEmpty()) {
            return SkippedState.SNAPSHOT_FORMAT;
        }
        return fitsFormat1() && application.kind() != MachineKind.APP ? 1 : 2;
    }

    private boolean fitsFormat1() {
        return skipped.isEmpty() && active.isEmpty() && application.fitsFormat1();
    }

    /** Any thread. */
    public OpenViews views() {
        return openViews;
    }

    /**
     * Takes the views of all state machines at the same zxid, and adds them to the group. Returns null if the only state
     * machine does. If it throws, it closes the group.
     */
    public @Nullable Snapshot snapshot(OpenViews.Group group) {
        return snapshot(group, UnaryOperator.identity());
    }

    /** Like {@link #snapshot(OpenViews.Group)}, but lets the caller wrap the database's part, with its framing. */
    public @Nullable Snapshot snapshot(OpenViews.Group group, UnaryOperator<Snapshot> databasePart) {
        try {
            database.commit();
            if (snapshotFormat() == 1) {
                Snapshot view = application.snapshot();
                if (view == null) {
                    return null;
                }
                Snapshot watched = watcher.apply(0, group.add(view));
                return databaseMount == 0 ? databasePart.apply(watched) : watched;
            }
            return takeSections(group, null, databasePart);
        } catch (Throwable t) {
            group.closeInBackground();
            throw t;
        }
    }

    /** Returns whether the next local snapshot is a checkpoint. Until the database is in use, an older release can still start. */
    public boolean takesCheckpoints() {
        return database.allowsCheckpoints()
                && (databaseMount == 0 ? application.isUsed() : active.containsKey(databaseMount));
    }

    /** Like {@link #snapshot}, but names the database in place of its state. */
    public Snapshot checkpoint(OpenViews.Group group) {
        return checkpoint(group, database::beginCheckpoint);
    }

    public Snapshot checkpoint(OpenViews.Group group, Supplier<MountedDatabase.Reference> folder) {
        try {
            MountedDatabase.Reference reference = folder.get();
            Checkpoint head = new Checkpoint(databaseMount, reference.folder(), Math.max(2, snapshotFormat()));
            Snapshot sections = takeSections(group, reference.sync(), UnaryOperator.identity());
            return out -> {
                head.write(out);
                sections.writeTo(out);
            };
        } catch (Throwable t) {
            group.closeInBackground();
            throw t;
        }
    }

    /** @param databaseView replaces the database's snapshot, unless it is null */
    private Snapshot takeSections(
            OpenViews.Group group, @Nullable Snapshot databaseView, UnaryOperator<Snapshot> databasePart) {
        int replaced = databaseView == null ? MountedDatabase.NO_MOUNT : databaseMount;
        Map<MountVersion, Snapshot> views = new LinkedHashMap<>();
        List<SnapshotLayouts> layouts = new ArrayList<>();
        BiConsumer<MountVersion, Supplier<@Nullable Snapshot>> take = (version, state) -> {
            SnapshotLayouts used = new SnapshotLayouts(version.id());
            Snapshot view = version.id() == replaced ? databaseView : used.capture(state);
            if (version.id() != 0) {
                Objects.requireNonNull(view, "snapshot of " + version.label() + " returned null");
            }
            layouts.add(used);
            views.put(version, used.watchView(group.add(view)));
        };
        if (databaseView == null && fitsFormat1()) {
            // Readers treat a section without a name like format 1.
            take.accept(MountVersion.APPLICATION, application::snapshot);
        } else if (application.hasSection()) {
            take.accept(application.section(), application::snapshot);
        }
        for (MountVersion version : active.values()) {
            if (!version.isRecordFormat()) {
                take.accept(
                        version,
                        Objects.requireNonNull(mounts.get(version.id())).machine()::snapshot);
            }
        }
        views.replaceAll((version, view) -> {
            Snapshot section =
                    SnapshotSection.framed(version.id() == replaced ? view : watcher.apply(version.id(), view));
            return version.id() == databaseMount ? databasePart.apply(section) : section;
        });
        if (active.containsKey(MountVersion.RECORD_FORMAT.id())) {
            views.put(MountVersion.RECORD_FORMAT, SnapshotSection.framed(_ -> {}));
        }
        Snapshot omitted = skipped.snapshot();
        List<PeerKind> kinds = application.snapshotKinds();
        return out -> {
            omitted.writeTo(out);
            out.writeInt(views.size());
            for (Map.Entry<MountVersion, Snapshot> view : views.entrySet()) {
                view.getKey().write(out);
                view.getValue().writeTo(out);
            }
            new SnapshotEnd(kinds, SnapshotLayouts.writtenBy(layouts)).write(out);
        };
    }

    /** Like {@link #restore(int, DataInputStream, SnapshotSection.Source)}, for a snapshot in the data directory. */
    public void restoreStored(Zxid zxid, int format, DataInputStream in, SnapshotSection.Source again)
            throws IOException {
        OldLayoutFiles files = layoutFiles;
        layoutsInFile = mount -> files == null ? StoredLayouts.NONE : files.load(zxid, again::open, mount);
        inStoredRestore = true;
        snapshotLacksLayouts = false;
        try {
            restore(format, in, again);
        } finally {
            inStoredRestore = false;
            layoutsInFile = _ -> StoredLayouts.NONE;
        }
        // Only now, or a release that cannot restore a backup would lock out the one that wrote it.
        recordActiveVersions();
    }

    /** Returns the mount that would apply a command with this id now, if any. */
    @Nullable
    MountSpec activeMount(int id) {
        return active.containsKey(id) ? mounts.get(id) : null;
    }

    /** Restores all state machines, each of which must read all its bytes, and must not misread a record. The caller must first end their {@link #views}. */
    public void restore(int format, DataInputStream in, SnapshotSection.Source again) throws IOException {
        if (format != Checkpoint.SNAPSHOT_FORMAT) {
            restore(format, in, again, MountedDatabase.NO_MOUNT);
            return;
        }
        Checkpoint head = Checkpoint.read(in);
        restore(
                head.innerFormat(),
                in,
                () -> {
                    DataInputStream inner = again.open();
                    Checkpoint.read(inner);
                    return inner;
                },
                head.mount() == databaseMount ? databaseMount : MountedDatabase.NO_MOUNT);
    }

    /** Like {@link #restore(int, DataInputStream, SnapshotSection.Source)}, but keeps the open database. */
    public void restoreBesideDatabase(int format, DataInputStream in, SnapshotSection.Source again) throws IOException {
        if (format != 1 || databaseMount != 0) {
            restore(format, in, again, databaseMount);
        }
    }

    private void restore(int format, DataInputStream in, SnapshotSection.Source again, int kept) throws IOException {
        switch (format) {
            case 1 -> {
                application.restoreKinds(List.of());
                countSnapshot(0, in.available() > 0);
                restoreApplication("", in, again, layoutsInFile);
            }
            case DeferredReplay.SNAPSHOT_FORMAT -> {
                // It starts a cluster's history, so no node has earlier state. Transactions would not replace such
                // state.
                if (application.isUsed() || !active.isEmpty()) {
                    throw new IOException("a salvaged backup needs empty state machines, which a restart provides");
                }
                DeferredReplay.restore(this, in, again);
            }
            case SkippedState.SNAPSHOT_FORMAT -> {
                skipped.restore(in);
                restore(
                        2,
                        in,
                        () -> {
                            DataInputStream sections = again.open();
                            MountVersion.readAll(sections);
                            return sections;
                        },
                        kept);
            }
            default -> restoreSections(in, again, kept);
        }
    }

    private void restoreSections(DataInputStream in, SnapshotSection.Source again, int kept) throws IOException {
        SnapshotSection.Lengths lengths = new SnapshotSection.Lengths(again);
        SnapshotLayouts.Source layouts = id -> lengths.layouts().isEmpty() ? layoutsInFile.load(id) : lengths.layouts();
        int count = in.readInt();
        for (int i = 0; i < count; i++) {
            MountVersion version = MountVersion.read(in);
            SnapshotSection.Reader section = new SnapshotSection.Reader(in, lengths, i);
            int index = i;
            SnapshotSection.Source reopened = () -> lengths.open(index);
            countSnapshot(version.id(), section.hasMore() || version.id() == kept);
            if (version.id() == kept) {
                if (kept == 0) {
                    application.markUsed();
                } else {
                    activate(version);
                }
                section.skipRest();
            } else if (version.id() == 0) {
                restoreApplication(version.name(), section, reopened, layouts);
            } else {
                restoreMount(version, section, reopened, layouts);
            }
        }
        application.restoreKinds(SnapshotEnd.read(in).kinds());
    }

    private void restoreApplication(
            String writer, InputStream state, SnapshotSection.Source again, SnapshotLayouts.Source layouts)
            throws IOException {
        SnapshotLayouts check = new SnapshotLayouts(0, layouts);
        WholeRestore.Target target = check.watchRestore(application.machine::restore);
        application.restore(writer, state, again, () -> WholeRestore.run(target, state, retry(0, again)));
        snapshotLacksLayouts |= inStoredRestore && check.hasReadUnchecked();
    }

    private WholeRestore.Again retry(int id, SnapshotSection.Source again) {
        return () -> {
            if (id == databaseMount) {
                database.beginRestore(); // Each restore gets an empty database.
            }
            return again.open();
        };
    }

    private void restoreMount(
            MountVersion version,
            SnapshotSection.Reader section,
            SnapshotSection.Source again,
            SnapshotLayouts.Source layouts)
            throws IOException {
        MountSpec mount = activate(version);
        if (mount == null) {
            section.skipRest();
            return;
        }
        SnapshotLayouts check = new SnapshotLayouts(version.id(), layouts);
        WholeRestore.Target target = check.watchRestore(
                mount.machine() instanceof VersionedRestore machine
                        ? in -> machine.restore(in, version.version())
                        : mount.machine()::restore);
        long unread;
        try {
            unread = WholeRestore.run(target, section, retry(version.id(), again));
        } catch (IOException | RuntimeException e) {
            throw new IOException(version.label() + " threw " + RestoreFailures.explain(e), e);
        }
        if (unread > 0) {
            throw RestoreFailures.unread(version.label(), unread);
        }
        snapshotLacksLayouts |= inStoredRestore && check.hasReadUnchecked();
    }
}
