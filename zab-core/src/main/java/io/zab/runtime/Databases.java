package io.zab.runtime;

import io.zab.StartException;
import io.zab.protocol.DriverSettings;
import io.zab.runtime.apply.ApplyThread;
import io.zab.runtime.log.DiskSpace;
import io.zab.runtime.log.LogThread;
import io.zab.runtime.ondisk.DatabaseStart;
import io.zab.runtime.ondisk.NodeDatabase;
import io.zab.runtime.ondisk.OnDiskMachine;
import io.zab.runtime.support.NodeLog;
import io.zab.runtime.support.StopSignal;
import io.zab.storage.Disk;
import io.zab.storage.Store;
import org.jspecify.annotations.Nullable;

/** Opens the database of a starting node, and connects it to the node's other parts. */
final class Databases {
    private Databases() {}

    /**
     * Returns null if no state machine keeps its state on disk.
     *
     * @throws StartException if several do, or the database cannot be used
     */
    static @Nullable NodeDatabase open(NodeConfig config, Store store, StopSignal stop, NodeLog log) {
        String prefix = "Cannot start peer " + config.self() + " of cluster \"" + config.cluster() + "\": ";
        OnDiskMachine machine;
        try {
            machine = OnDiskMachine.among(config.stateMachine(), config.mounts());
        } catch (IllegalArgumentException e) {
            throw new StartException(prefix + e.getMessage());
        }
        DatabaseStart.Opened opened = DatabaseStart.open(machine, store, (Disk) config.disk(), prefix, log);
        return opened == null ? null : new NodeDatabase(opened, config.checkpoints(), store.exports(), stop, log);
    }

    /** Call this before the threads start. */
    static DriverSettings.Database attach(
            NodeDatabase database, Store store, DiskSpace space, ApplyThread apply, LogThread logThread) {
        store.exports().onDemand(apply::wake);
        logThread.closeStoreWith(database::afterClose);
        return new DriverSettings.Database(
                store.logBytes(), () -> space.latest().low() ? 0 : database.keptLogBytes());
    }
}
