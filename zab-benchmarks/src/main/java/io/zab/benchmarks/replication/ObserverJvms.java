package io.zab.benchmarks.replication;

import io.zab.benchmarks.load.Waits;
import io.zab.benchmarks.support.ChildJvm;
import io.zab.benchmarks.voter.Layout;
import io.zab.benchmarks.voter.VoterJvm;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The observers of a cluster. The first has a JVM of its own, so that it can be stalled, and the rest share one. */
final class ObserverJvms implements AutoCloseable {
    /**
     * Where the observers run.
     *
     * @param launcher the command that starts their JVMs; empty to start them directly
     * @param directory the parent of their data directories
     */
    record Placement(List<String> launcher, Path directory) {}

    private final Layout layout;
    private final int count;
    private final List<VoterJvm> jvms = new ArrayList<>();

    private ObserverJvms(Layout layout, int count) {
        this.layout = layout;
        this.count = count;
    }

    static ObserverJvms start(Layout voters, int count, Placement placement, List<String> jvmOptions) throws Exception {
        Layout layout = new Layout(
                voters.product(), voters.ports(), placement.directory().toString());
        ObserverJvms observers = new ObserverJvms(layout, count);
        try {
            while (observers.jvms.size() < Math.min(count, 2)) {
                observers.jvms.add(new VoterJvm(placement.launcher(), jvmOptions));
            }
            for (int observer = 0; observer < count; observer++) {
                observers.jvm(observer).start(layout.voters() + observer, layout);
            }
            return observers;
        } catch (Exception e) {
            observers.close();
            throw e;
        }
    }

    private VoterJvm jvm(int observer) {
        return jvms.get(Math.min(observer, 1));
    }

    /** Returns the process of the first observer. */
    ChildJvm first() {
        return jvm(0).process();
    }

    /** Waits until every observer serves in {@code epoch} or a later one, and has applied up to {@code position}. */
    void await(long epoch, long position) throws Exception {
        for (int observer = 0; observer < count; observer++) {
            VoterJvm jvm = jvm(observer);
            int index = layout.voters() + observer;
            Waits.until("observer " + (observer + 1) + " has caught up", () -> {
                VoterJvm.Status status = jvm.status(index);
                return status.epoch() >= epoch && status.position() >= position;
            });
        }
    }

    @Override
    public void close() {
        jvms.forEach(VoterJvm::close);
    }
}
