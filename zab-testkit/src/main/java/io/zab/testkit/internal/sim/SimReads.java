package io.zab.testkit.internal.sim;

import io.zab.Zxid;
import io.zab.protocol.PendingReads;
import java.util.ArrayList;
import java.util.List;

/** The reads that wait on a process's apply thread until their zxid is applied. */
final class SimReads {
    private final SimProcess process;
    private final Application application;
    private final PendingReads<SimRead> waiting = new PendingReads<>();
    private List<SimRead> passed = new ArrayList<>();

    /** A read that may run once {@code point} is applied. */
    record IndexedRead(SimRead read, Zxid point) {}

    SimReads(SimProcess process, Application application) {
        this.process = process;
        this.application = application;
    }

    void add(IndexedRead next) {
        waiting.add(next.point, next.read);
    }

    void runThrough(Zxid applied, Runnable beforeEach) {
        waiting.runThrough(applied, read -> {
            beforeEach.run();
            process.clients().ran(read, applied, application);
            passed.add(read);
        });
    }

    void report() {
        if (!passed.isEmpty()) {
            List<SimRead> done = passed;
            process.input(quorumPeers -> quorumPeers.peer().barriersDone(done));
            passed = new ArrayList<>();
        }
    }
}
