package io.zab.zookeeper.internal.connection;

import io.zab.zookeeper.internal.session.Host;
import io.zab.zookeeper.internal.wire.Request;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Handles the writes that the node refuses for lack of disk space. Deletes still pass, so that locks can be released.
 * Any other write ends its connection, because a client moves to another node only then. A node does not know the other
 * disks, so a client that keeps coming back while no node accepts writes stays, and gets an error.
 */
final class LowDisk {
    private static final int MOVES_MAX = 3;
    private static final long RETRY_NANOS = TimeUnit.MINUTES.toNanos(1);
    /** Deletes use the control lane, which the sessions and the recipes need too. */
    private static final int DELETES_MAX = 128;

    private final Frontend server;
    private final Map<Long, Integer> movesBySession = new HashMap<>();
    private long countingSince;
    private int deletes;

    LowDisk(Frontend server) {
        this.server = server;
    }

    static boolean onlyDeletes(Request.Write write) {
        return switch (write) {
            case Request.Multi multi -> multi.parts().stream().allMatch(LowDisk::onlyDeletes);
            case Request.Delete _, Request.Check _ -> true;
            case Request.Create _, Request.SetData _, Request.SetAcl _ -> false;
        };
    }

    /** Like {@link Host#tryWrite}. */
    boolean tryDelete(byte[] command, Consumer<Host.Outcome> failed) {
        if (deletes == DELETES_MAX) {
            return false;
        }
        deletes++;
        server.host().control(command, outcome -> {
            deletes--;
            if (outcome != Host.Outcome.APPLIED) {
                failed.accept(outcome);
            }
            server.onCapacity();
        });
        return true;
    }

    /** Counts a refused write, and returns whether its client should try another node. */
    boolean tryMove(long session) {
        if (movesBySession.isEmpty() || server.now() - countingSince >= RETRY_NANOS) {
            movesBySession.clear();
            countingSince = server.now();
        }
        return movesBySession.merge(session, 1, Integer::sum) <= MOVES_MAX
                && server.host().hasPeers();
    }

    /** An applied write that needs disk space shows that some node has it. */
    void onApplied(Request.Write write) {
        if (!movesBySession.isEmpty() && !onlyDeletes(write)) {
            movesBySession.clear();
        }
    }
}
