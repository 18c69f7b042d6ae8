package io.zab.runtime.log;

import io.zab.PeerId;
import io.zab.runtime.PeerStatuses;
import io.zab.runtime.admission.Permits;
import io.zab.runtime.status.Scopes;
import io.zab.runtime.status.StatusBoard;
import io.zab.runtime.support.FatalErrorHandler;
import io.zab.runtime.support.Input;
import io.zab.runtime.support.Mailbox;
import io.zab.runtime.support.NodeLog;
import io.zab.runtime.support.RoundRunner;
import io.zab.runtime.support.StopSignal;
import io.zab.storage.Store;

/** Creates log threads without a node. Their reports stay in the protocol's mailbox. */
public final class LogThreads {
    private LogThreads() {}

    public static LogThread of(Store store, Mailbox<Input> protocol, FatalErrorHandler fatalErrors, NodeLog log) {
        var board = new StatusBoard("test", PeerId.of(1), new Permits(1, 1), null, PeerStatuses.looking());
        var files = new NodeStore(store, new StoreUsers(), new DiskSpace(store, 0, Scopes.of(protocol, board, log)));
        var rounds = new RoundRunner(protocol, new StopSignal(protocol, "test", log), log.watchdog());
        return new LogThread(files, Runnable::run, () -> {}, rounds, fatalErrors, log);
    }
}
