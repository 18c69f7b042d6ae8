package io.zab.runtime;

import io.zab.PeerId;
import io.zab.Role;
import io.zab.message.LogRecord;
import io.zab.message.Recovered;
import io.zab.message.StoreOp;
import io.zab.protocol.LeaseBarriers;
import io.zab.protocol.Peer;
import io.zab.protocol.PeerStatus;
import io.zab.runtime.apply.ApplyThread;
import io.zab.runtime.mount.MountSpec;
import io.zab.runtime.request.PendingRead;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiPredicate;

/** Connects {@link LeaseBarriers} to a running node. Confined to the protocol thread, except for {@link #inspects}. */
final class LeaseDriver {
    /** By mount. It never changes. */
    private final Map<Integer, BiPredicate<PeerId, ByteBuffer>> threats = new HashMap<>();

    final LeaseBarriers<PendingRead<?>> barriers;

    LeaseDriver(NodeConfig config, Recovered recovered) {
        for (MountSpec mount : config.mounts()) {
            mount.listener().leaseThreats().ifPresent(test -> threats.put(mount.id(), test));
        }
        barriers = new LeaseBarriers<>(
                recovered.range().last(), this::isThreat, config.timeouts().heartbeat());
    }

    boolean inspects(int mount) {
        return threats.containsKey(mount);
    }

    private boolean isThreat(LogRecord record) {
        BiPredicate<PeerId, ByteBuffer> test = threats.get(record.mount());
        try {
            return test != null && test.test(PeerId.of(record.peer()), record.payload());
        } catch (Throwable t) {
            return true; // Waiting is always safe, and one malformed command must not stop every node.
        }
    }

    void onStore(StoreOp op) {
        if (!threats.isEmpty()
                && (!(op instanceof StoreOp.Append append) || append.batch().usesMounts())) {
            barriers.onStore(op);
        }
    }

    void afterRound(Peer peer, ApplyThread apply, long now) {
        if (!barriers.isEmpty()) {
            PeerStatus status = peer.status();
            if (status.role() == Role.LEADING) {
                barriers.onLeaderApplied(apply.progress().position());
            }
            barriers.release(status.committed(), now, apply::renew);
        }
    }
}
