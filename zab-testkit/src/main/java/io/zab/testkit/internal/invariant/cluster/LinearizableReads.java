package io.zab.testkit.internal.invariant.cluster;

import io.zab.Transaction;
import io.zab.Zxid;
import io.zab.testkit.internal.model.Model;
import io.zab.testkit.internal.model.ModelBatch;
import io.zab.testkit.internal.model.ModelPeer;
import io.zab.testkit.internal.model.ModelRead;
import io.zab.testkit.internal.model.NumberKey;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;

/**
 * S27: a linearizable read sees every request acknowledged, and every state read, at any peer before it began.
 *
 * <p>The read index itself must satisfy this, even if the state machine happens to be further ahead. It must also not
 * come from a leader whose quorum had accepted a later epoch before the read began, even if nothing was acknowledged
 * since.
 */
final class LinearizableReads extends Predicate {
    /** The highest zxid that any client has had acknowledged or has read. */
    private Zxid known = Zxid.NONE;

    /**
     * The state when a read began.
     *
     * @param epoch the highest epoch that a quorum had durably accepted
     */
    private record ReadStart(Zxid known, long epoch) {}

    private final Map<NumberKey, ReadStart> began = new LinkedHashMap<>();
    private final Map<NumberKey, Zxid> effects = new LinkedHashMap<>();

    LinearizableReads() {
        super("S27");
    }

    @Override
    public void effect(ModelPeer peer, Transaction record) {
        effects.putIfAbsent(new NumberKey(record.payload().getLong(0)), record.zxid());
    }

    @Override
    public void completed(ModelPeer peer, long request, Zxid zxid) {
        known = Zxid.max(known, zxid);
    }

    @Override
    public void resultLost(ModelPeer peer, long request) {
        known = Zxid.max(known, effects.getOrDefault(new NumberKey(request), Zxid.NONE));
    }

    @Override
    public void readAsked(ModelPeer peer, ModelRead read) {
        if (read.linearizable()) {
            began.put(new NumberKey(read.number()), new ReadStart(known, epochOfAQuorum()));
        }
    }

    private long epochOfAQuorum() {
        ModelBatch committed = model().committed();
        long[] promised = new long[model().size()];
        int count = 0;
        for (ModelPeer peer : model().peers()) {
            if (peer.isVoterIn(committed)) {
                promised[count++] = peer.durablePromise().epoch();
            }
        }
        Arrays.sort(promised, 0, count);
        int quorum = Model.quorum(committed, model().voterSets().committed().size());
        return count < quorum ? 0 : promised[count - quorum];
    }

    @Override
    public void readPointed(ModelPeer peer, ModelRead read, Zxid point) {
        sees(peer, read, "gets read index", point);
        long epoch = of(read).epoch;
        check(
                point.epoch() >= epoch,
                "%s gets read index %s at %s, but a quorum had already accepted epoch %d",
                read,
                point,
                peer,
                epoch);
    }

    @Override
    public void readDone(ModelPeer peer, ModelRead read, Zxid seen) {
        if (read.linearizable()) {
            sees(peer, read, "sees", seen);
        }
        known = Zxid.max(known, seen);
    }

    private void sees(ModelPeer peer, ModelRead read, String how, Zxid zxid) {
        Zxid before = of(read).known;
        check(
                !zxid.isBefore(before),
                "%s %s %s at %s, but a client had already seen %s",
                read,
                how,
                zxid,
                peer,
                before);
    }

    private ReadStart of(ModelRead read) {
        return Objects.requireNonNull(began.get(new NumberKey(read.number())), read::toString);
    }
}
