package io.zab.testkit.internal.invariant.cluster;

import io.zab.Zxid;
import io.zab.testkit.internal.model.ModelPeer;
import io.zab.testkit.internal.model.ModelRead;
import io.zab.testkit.internal.model.NumberKey;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * S28: reads at one process never go back in time. Nor do the reads of a client that moves between peers, provided that
 * it passes the last zxid it has seen, including those of its own requests.
 */
final class MonotonicReads extends Predicate {
    private final Map<Long, Zxid> ofProcess = new LinkedHashMap<>();
    private final Map<Integer, Zxid> ofClient = new LinkedHashMap<>();
    private final Map<NumberKey, Zxid> seenBefore = new LinkedHashMap<>();

    MonotonicReads() {
        super("S28");
    }

    /** Returns the client that submits this request. */
    static int client(long request) {
        return (int) request % Predicates.CLIENTS;
    }

    @Override
    public void completed(ModelPeer peer, long request, Zxid zxid) {
        ofClient.merge(client(request), zxid, Zxid::max);
    }

    @Override
    public void readAsked(ModelPeer peer, ModelRead read) {
        Zxid seen = ofClient.getOrDefault(read.client(), Zxid.NONE);
        Zxid atLeast = read.atLeast();
        // A client that passes an older zxid accepts an older state.
        seenBefore.put(new NumberKey(read.number()), atLeast == null ? seen : Zxid.min(seen, atLeast));
    }

    @Override
    public void readDone(ModelPeer peer, ModelRead read, Zxid seen) {
        Zxid before = seenBefore.getOrDefault(new NumberKey(read.number()), Zxid.NONE);
        check(!seen.isBefore(before), "%s sees %s; its client had seen %s", read, seen, before);
        Zxid inProcess = ofProcess.getOrDefault(read.number() >>> 32, Zxid.NONE);
        check(!seen.isBefore(inProcess), "%s sees %s at %s; an earlier read there saw %s", read, seen, peer, inProcess);
        ofProcess.put(read.number() >>> 32, seen);
        ofClient.merge(read.client(), seen, Zxid::max);
    }
}
