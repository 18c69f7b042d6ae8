package io.zab.runtime.apply;

import io.zab.SizedState;
import io.zab.Snapshot;
import io.zab.runtime.mount.MountTable;
import io.zab.runtime.mount.MountTable.Machine;
import io.zab.runtime.support.NodeLog;
import io.zab.storage.ViewOutput;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;

/**
 * Tries the snapshot of each of the application's state machines once, after its first command, so that a mistake shows long
 * before a real snapshot is due. A trial stores nothing and only logs. Confined to the apply thread.
 */
final class TrialSnapshots {
    /**
     * A larger state gets no trial, because the state machine may copy it and block the next transaction. The limit
     * applies to the sum of its commands and to its {@link SizedState}. See also {@link SnapshotPolicy#isFrequent}.
     */
    private static final long STATE_BYTES_MAX = 16 << 20;

    /**
     * After so few commands, the heap in use is probably the application's, and a quarter of the heap holds the state.
     * So a trial waits only while over three quarters of the heap are in use. After more commands, it waits while over
     * a third is.
     */
    private static final long SMALL_INPUT_BYTES = 64 << 10;

    private static final String EMPTY =
            "has no bytes. Snapshots replace the log, so a restart loses the writes that precede one. Make snapshot()"
                    + " write the whole state, and restore read it. Ignore this if there is no state to keep";

    private final MountTable machines;
    private final NodeLog log;
    private final List<Machine> untried;

    TrialSnapshots(MountTable machines, NodeLog log) {
        this.machines = machines;
        this.log = log;
        this.untried = new ArrayList<>(machines.applicationMachines());
    }

    boolean isDue() {
        return !untried.isEmpty() && untried.stream().anyMatch(this::isDue);
    }

    /** Takes the views that are due, and returns the tasks that write them. */
    List<Runnable> capture(ViewJobs.Job job) {
        List<Runnable> tasks = new ArrayList<>();
        for (Machine machine : List.copyOf(untried)) {
            if (isDue(machine)) {
                untried.removeIf(each -> each.mount().equals(machine.mount()));
                String name = "a trial snapshot of "
                        + machines.describe(machine.mount().id());
                try {
                    Snapshot view = job.views.add(machine.snapshot().get());
                    tasks.add(() -> write(name, view, job));
                    job.tried.add(machine.mount().id());
                } catch (Throwable t) {
                    String effect = machine.mount().id() == machines.database().mount()
                            ? "The node can write no full copy and no backup"
                            : "Without snapshots, the log fills the disk";
                    log.error(name + " failed. " + effect + ". Fix snapshot()", t);
                }
            }
        }
        return tasks;
    }

    private boolean isDue(Machine machine) {
        long input = machines.inputBytes(machine.mount().id());
        Runtime jvm = Runtime.getRuntime();
        return input > 0
                && input <= STATE_BYTES_MAX
                && !(machine.state() instanceof SizedState sized && sized.stateBytes() > STATE_BYTES_MAX)
                && heapHoldsCopies(input, jvm.totalMemory() - jvm.freeMemory(), jvm.maxMemory());
    }

    /** A state can be much larger than its commands, but not than the heap in use. Serializing it may take two copies. */
    static boolean heapHoldsCopies(long inputBytes, long usedBytes, long heapBytes) {
        return usedBytes <= (inputBytes <= SMALL_INPUT_BYTES ? heapBytes / 4 * 3 : heapBytes / 3);
    }

    private void write(String name, Snapshot view, ViewJobs.Job job) {
        try {
            if (ViewOutput.writeView(view, OutputStream.nullOutputStream(), job, () -> {}) == 0) {
                log.error(name + " " + EMPTY, null);
            }
        } catch (Throwable t) {
            if (!job.isCancelled() && job.hasThread()) {
                log.error(name + " could not be written. Without snapshots, the log fills the disk. Fix writeTo", t);
            }
        }
    }

    /** Checks the first real snapshot of a state machine that has had no trial. */
    Snapshot watch(int id, Snapshot view) {
        boolean first = untried.removeIf(machine -> machine.mount().id() == id && machines.inputBytes(id) > 0);
        if (!first || machines.inputBytes(id) >= Integer.MAX_VALUE) {
            return view;
        }
        String name = "the snapshot of " + machines.describe(id);
        return out -> {
            int before = out.size();
            view.writeTo(out);
            if (out.size() == before) {
                log.error(name + " " + EMPTY, null);
            }
        };
    }
}
