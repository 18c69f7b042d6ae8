package io.zab.protocol.leader;

import io.zab.FailoverStep;
import io.zab.message.HistoryRange;
import io.zab.message.Message;
import io.zab.message.SyncPlan;
import io.zab.protocol.Mark;
import io.zab.protocol.state.PeerContext;
import io.zab.protocol.sync.HistoryReceiver;
import org.jspecify.annotations.Nullable;

/**
 * Copies a follower's newer history to the prospective leader. It reuses follower synchronisation with the roles
 * swapped, and fails when that follower's session ends.
 */
final class Adoption {
    private final PeerContext context;
    private final HistoryReceiver receiver;
    final FollowerProgress source;
    /** The history being adopted. */
    final HistoryRange range;

    /** Requests the history from {@code source}. */
    Adoption(PeerContext context, FollowerProgress source, HistoryRange range, long epoch) {
        this.context = context;
        this.source = source;
        this.range = range;
        receiver = new HistoryReceiver(context, source.peer, source.session, epoch);
        context.effects.mark(Mark.ADOPTED);
        context.reportStep(
                FailoverStep.Kind.ADOPTING,
                source.peer,
                epoch,
                range.last(),
                "this log ends at " + context.history.last());
        context.send(
                source.peer,
                new Message.Pull(source.session, epoch, context.history.range(), context.history.committedPlace()));
    }

    /** Handles a message from the source. Returns a description of the protocol violation, or null. */
    @Nullable
    String on(Message message) {
        if (message instanceof Message.Sync sync) {
            if (sync.plan() instanceof SyncPlan.Trunc) {
                context.effects.mark(Mark.ADOPTED_TRUNC);
            }
            return receiver.onSync(sync);
        }
        if (message instanceof Message.SnapshotChunk chunk) {
            context.effects.mark(Mark.ADOPTED_SNAP);
            return receiver.onChunk(chunk);
        }
        return message instanceof Message.Records records && records.batch() != null
                ? receiver.onBatch(records.batch())
                : null; // Ignore a bare commit point; AckEpoch carried it.
    }

    String describeProgress() {
        return receiver.describeProgress();
    }

    /** Whether the adopted history is complete and durable. A peer's rank may only reflect durable records. */
    boolean isDone() {
        return context.history.settled() && context.history.last().equals(range.last());
    }
}
