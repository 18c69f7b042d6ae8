package io.zab.testkit.internal.sim;

import io.zab.message.SnapshotHeader;
import io.zab.storage.Exports;
import io.zab.testkit.internal.disk.SimDisk;
import io.zab.testkit.internal.model.Violation;
import java.io.DataOutputStream;
import java.io.IOException;

/** Simulates the thread that writes an export. In some runs that takes longer than every timeout. */
final class SimExports {
    private final SimProcess process;
    private final Environment environment;
    private final Exports exports;
    private final SimMounts mounts;
    private boolean demanded;

    SimExports(SimProcess process, Environment environment, Exports exports, SimMounts mounts, Runnable wake) {
        this.process = process;
        this.environment = environment;
        this.exports = exports;
        this.mounts = mounts;
        exports.onDemand(() -> {
            demanded = true;
            wake.run();
        });
    }

    boolean isWanted() {
        return exports.isWanted();
    }

    void drop() throws IOException {
        exports.drop();
        process.reportExport(null);
    }

    void start(SnapshotHeader header, SimMounts.View view, Runnable then) {
        if (!demanded) {
            throw Violation.of("D5", "%s exports its state although no receiver has asked for it", process.model());
        }
        demanded = false;
        exports.begin(header.zxid());
        environment.note(process.id(), "exports", header.zxid(), header.zxid().value());
        mounts.hit(mounts.exportNanos > 0 ? DatabaseEvent.SLOW_EXPORT : DatabaseEvent.EXPORT);
        writeAt(environment.now() + mounts.exportNanos, header, view, then);
    }

    private void writeAt(long time, SnapshotHeader header, SimMounts.View view, Runnable then) {
        if (environment.now() < time) {
            environment.schedule(process, Environment.Work.TICK, () -> writeAt(time, header, view, then));
            return;
        }
        environment.schedule(
                process,
                Environment.Work.SNAPSHOT,
                () -> process.onDisk(() -> {
                    write(header, view);
                    process.reportExport(exports.failure());
                    then.run();
                }));
    }

    private void write(SnapshotHeader header, SimMounts.View view) {
        try {
            DataOutputStream out = new DataOutputStream(exports.write(header, view.format()));
            view.bytes().writeTo(out);
            out.close();
            exports.finish();
        } catch (IOException e) {
            mounts.hit(DatabaseEvent.EXPORT_FAILED);
            if (exports.fail(e)
                    && !String.valueOf(e.getMessage()).contains(SimDisk.FAILURE)
                    && !process.model().corrupt()) {
                throw Violation.of(
                        "Storage", "%s failed to export without an injected disk fault: %s", process.model(), e);
            }
        }
    }
}
