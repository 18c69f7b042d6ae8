package io.zab.runtime.apply;

import io.zab.message.Batch;
import io.zab.message.SnapshotHeader;
import io.zab.protocol.Applier;
import io.zab.protocol.ondisk.ApplyControl;
import io.zab.protocol.ondisk.ApplyControl.Kind;
import io.zab.runtime.log.NodeStore;
import io.zab.runtime.status.NodeScope;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Connects {@link ApplyControl} to the state machines, and to the writers of the views that it starts. Apply thread. */
public final class ViewDriver implements ApplyControl.Driver {
    public final ApplyControl control;
    public final ViewJobs jobs;
    public final SnapshotWriter snapshots;
    private final ExportWriter exports;
    private final TrialSnapshots trials;
    private final StateMachineRunner runner;
    private final SnapshotPolicy policy;

    public ViewDriver(
            Applier applier, StateMachineRunner runner, NodeStore files, SnapshotPolicy policy, NodeScope scope) {
        this.runner = runner;
        this.policy = policy;
        this.control = new ApplyControl(applier, this, System.nanoTime());
        this.jobs = new ViewJobs(runner.views(), scope.log());
        this.snapshots = new SnapshotWriter(runner, control, policy, files, scope);
        this.exports = new ExportWriter(runner, files, scope.log());
        this.trials = new TrialSnapshots(runner.machines(), scope.log());
        runner.machines().watchSnapshots(trials::watch);
    }

    void onApplied(Batch batch, long nanosPerRecord) {
        policy.onApplied(batch, nanosPerRecord, runner.stateBytes());
        // An empty peer gets no checkpoint, but an export of the current state.
        boolean wasteful = !runner.machines().takesCheckpoints() && policy.isReplayWasteful();
        control.afterBatch(policy.hasIntervalPassed(), wasteful, System.nanoTime());
    }

    void onRestored(SnapshotHeader header, StateMachineRunner.Restored restored) {
        control.onRestored(header);
        policy.onStored(restored.bytes(), runner.stateBytes(), restored.nanos());
        policy.onSnapshot(runner.stateBytes());
    }

    @Override
    public boolean isAhead() {
        return runner.database().isAhead();
    }

    @Override
    public boolean isExportWanted() {
        return runner.database().isExportWanted();
    }

    @Override
    public boolean owesSnapshot() {
        return policy.hasShrunk()
                || runner.machines().snapshotLacksLayouts()
                || (runner.database().owesCheckpoint() && runner.machines().takesCheckpoints());
    }

    @Override
    public boolean isTrialDue() {
        return !policy.isFrequent() && trials.isDue();
    }

    @Override
    public void cancelScan() {
        jobs.cancelScan();
    }

    @Override
    public @Nullable Kind blockerOf(Kind wanted) {
        return jobs.blockerOf(wanted);
    }

    @Override
    public void start(Kind kind, SnapshotHeader header) {
        Function<ViewJobs.Job, List<Runnable>> capture = job -> switch (kind) {
            case TRIAL -> trials.capture(job);
            case EXPORT -> List.of(exports.capture(header, job));
            default -> List.of(snapshots.capture(header, job));
        };
        if (kind == Kind.SNAPSHOT) {
            runner.machines().onOwnSnapshot();
        }
        if (!jobs.isClosed()) {
            jobs.start(kind, capture, () -> {});
        }
    }
}
