package io.zab.runtime.mount;

import io.zab.Snapshot;
import io.zab.protocol.control.MachineKind;
import io.zab.protocol.control.MountVersion;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.List;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * The state machines whose data an observer has skipped. The list starts each of its snapshots, which then have format 3.
 * The entry for id 0 names the {@link MachineKind} that could not read the data.
 *
 * <p>The apply thread changes it, and any thread may read it.
 */
public final class SkippedState {
    public static final int SNAPSHOT_FORMAT = 3;

    private final NavigableMap<Integer, MountVersion> skipped = new ConcurrentSkipListMap<>();
    private final BooleanSupplier allowed;
    private final Consumer<String> onSkip;
    final UnaryOperator<String> settingNames;

    public SkippedState(BooleanSupplier allowed, Consumer<String> onSkip) {
        this(UnaryOperator.identity(), allowed, onSkip);
    }

    /**
     * Creates an empty list.
     *
     * @param allowed whether this node may skip data now
     * @param onSkip receives the new {@link #describe description}
     */
    public SkippedState(UnaryOperator<String> settingNames, BooleanSupplier allowed, Consumer<String> onSkip) {
        this.settingNames = settingNames;
        this.allowed = allowed;
        this.onSkip = onSkip;
    }

    boolean isAllowed() {
        return allowed.getAsBoolean();
    }

    /** Skips a state machine from now on, or fails with {@code problem} if this node must have all data. */
    void add(MountVersion machine, String problem) {
        if (!isAllowed()) {
            throw MountTable.mismatch(problem);
        }
        if (skipped.put(machine.id(), machine) == null) {
            onSkip.accept(describe());
        }
    }

    boolean contains(int id) {
        return skipped.containsKey(id);
    }

    public boolean isEmpty() {
        return skipped.isEmpty();
    }

    /** Returns whether a mount is skipped, as opposed to the voters' unnamed state machine. */
    public boolean hasMount() {
        return skipped.higherKey(0) != null;
    }

    public String describe() {
        return "the node is incomplete: it skips the data of "
                + skipped.values().stream().map(SkippedState::label).collect(Collectors.joining(" and "))
                + ", because it was started without it";
    }

    private static String label(MountVersion machine) {
        return machine.id() == 0 ? "the voters' state machine or key-value store" : machine.label();
    }

    Snapshot snapshot() {
        List<MountVersion> view = List.copyOf(skipped.values());
        return out -> {
            if (!view.isEmpty()) {
                MountVersion.writeAll(view, out);
            }
        };
    }

    void restore(DataInputStream in) throws IOException {
        for (MountVersion machine : MountVersion.readAll(in)) {
            add(
                    machine,
                    "the snapshot is incomplete: an observer wrote it without " + label(machine)
                            + ". Use a voter's data");
        }
    }

    /** Returns whether a node with these state machines can use data that a snapshot of format 3 omits. */
    public static boolean omitsAny(DataInputStream snapshot, MachineKind kind, List<MountSpec> mounts)
            throws IOException {
        return MountVersion.readAll(snapshot).stream()
                .anyMatch(omitted -> omitted.id() == 0
                        ? kind != MachineKind.NONE && kind != MachineKind.parse(omitted.name())
                        : omitted.isRecordFormat()
                                || mounts.stream()
                                        .anyMatch(mount -> mount.descriptor().isSameMount(omitted)));
    }
}
