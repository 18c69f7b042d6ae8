package io.zab.zookeeper.internal.connection;

import io.zab.concurrent.RelayedLogger;
import io.zab.zookeeper.internal.session.Host;
import io.zab.zookeeper.internal.wire.OpCode;
import io.zab.zookeeper.internal.wire.Request;
import java.util.List;
import org.slf4j.Logger;

/** Chooses the limit of the tree that each write carries, and warns before the tree reaches it. */
final class TreeLimit {
    private static final Logger LOG = RelayedLogger.of(Frontend.class);
    /** Locks may exceed the limit by one part in this many. */
    private static final int RESERVE_SHARE = 32;

    private static final int LOCK_BYTES_MAX = 4096;
    private static final double WARN_ABOVE = 0.8;
    private static final double REARM_BELOW = 0.7;

    private final Host host;
    private final long bytesMax;
    private boolean warned;

    TreeLimit(Host host, long bytesMax) {
        this.host = host;
        this.bytesMax = bytesMax;
    }

    long bytesMaxFor(Request.Write write, int requestBytes) {
        if (requestBytes > LOCK_BYTES_MAX) {
            return bytesMax;
        }
        long reserve = Math.min(bytesMax / RESERVE_SHARE, Long.MAX_VALUE - bytesMax);
        return bytesMax + (isLock(write) ? reserve : mayBeParent(write) ? reserve / 2 : 0);
    }

    /** Kazoo creates a lock's parents as empty persistent nodes. They stay, so they must not take the whole reserve. */
    private static boolean mayBeParent(Request.Write write) {
        return write instanceof Request.Create create
                && !create.isSequential()
                && (create.data() == null || create.data().length == 0);
    }

    /** Locks and elections create only ephemeral nodes and their containers. Some set a counter in the same multi. */
    private static boolean isLock(Request.Write write) {
        boolean creates = false;
        for (Request.Write part : write instanceof Request.Multi multi ? multi.parts() : List.of(write)) {
            if (part instanceof Request.Create create) {
                if (!create.isEphemeral() && create.opCode() != OpCode.CREATE_CONTAINER) {
                    return false;
                }
                creates = true;
            }
        }
        return creates;
    }

    void warnIfNear(long bytes) {
        boolean near = (double) bytes / bytesMax > (warned ? REARM_BELOW : WARN_ABOVE);
        if (near && !warned) {
            LOG.warn(
                    "{}",
                    "The ZooKeeper tree takes " + bytes + " of at most " + bytesMax
                            + " bytes. Writes that exceed the limit will fail. Delete nodes, or raise the heap"
                            + " (and " + host.nameSettings("treeBytesMax") + ", if it is set) on all nodes");
        }
        warned = near;
    }
}
