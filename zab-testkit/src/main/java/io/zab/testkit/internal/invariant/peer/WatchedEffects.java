package io.zab.testkit.internal.invariant.peer;

import io.zab.FailoverStep;
import io.zab.PeerId;
import io.zab.Reason;
import io.zab.Role;
import io.zab.Zxid;
import io.zab.message.Batch;
import io.zab.message.Message;
import io.zab.message.ReadOp;
import io.zab.message.SnapshotHeader;
import io.zab.message.StoreOp;
import io.zab.protocol.ChangeOutcome;
import io.zab.protocol.ChangeRequest;
import io.zab.protocol.Dropped;
import io.zab.protocol.Effects;
import io.zab.protocol.Mark;
import io.zab.protocol.Outcome;
import io.zab.protocol.ReadRequest;
import io.zab.protocol.TransferRequest;
import io.zab.protocol.WriteRequest;
import org.jspecify.annotations.Nullable;

/** Forwards each effect before the invariants check it, so that the trace includes the offending effect. */
record WatchedEffects(Effects outside, ProcessState state, PeerInvariants invariants) implements Effects {
    @Override
    public void send(PeerId to, long link, Message message) {
        outside.send(to, link, message);
        Link up = state.link(to, link);
        if (up != null && (message instanceof Message.LinkPing || message instanceof Message.TimedPing)) {
            up.pingedAtClock = state.clock;
        } else if (up != null) {
            state.onSend(up, message);
            for (PeerInvariant invariant : invariants.onSend) {
                invariant.onSend(up, message);
            }
        }
    }

    @Override
    public void disconnect(PeerId peer, long link, String reason) {
        outside.disconnect(peer, link, reason);
        state.links.remove(state.link(peer, link));
    }

    @Override
    public void store(long number, StoreOp op) {
        outside.store(number, op);
        for (PeerInvariant invariant : invariants.onStore) {
            invariant.onStore(op);
        }
        state.log.perform(op);
        state.submittedOperation = number;
    }

    @Override
    public void read(long id, ReadOp op) {
        outside.read(id, op);
        if (state.reads++ == 0) {
            state.readsWaitSince = state.now;
        }
    }

    @Override
    public void apply(Batch batch) {
        outside.apply(batch);
    }

    @Override
    public void restore(SnapshotHeader header) {
        outside.restore(header);
        state.restoring = header.zxid();
    }

    @Override
    public void numbered(WriteRequest request, Zxid incarnation, long sequence) {
        outside.numbered(request, incarnation, sequence);
        for (PeerInvariant invariant : invariants.onNumbered) {
            invariant.onNumbered(request);
        }
    }

    @Override
    public void settle(WriteRequest request, Outcome outcome) {
        outside.settle(request, outcome);
        invariants.all.forEach(invariant -> invariant.onSettled(request, outcome));
    }

    @Override
    public void transferred(TransferRequest transfer, @Nullable String reason) {
        outside.transferred(transfer, reason);
    }

    @Override
    public void changed(ChangeRequest request, ChangeOutcome outcome) {
        outside.changed(request, outcome);
    }

    @Override
    public void barrierReached(ReadRequest barrier, Zxid point) {
        outside.barrierReached(barrier, point);
    }

    @Override
    public void barrierFailed(ReadRequest barrier, Outcome.Cause cause, ReadRequest.Phase phase) {
        outside.barrierFailed(barrier, cause, phase);
    }

    @Override
    public void roleChanged(
            Role from, Role to, Reason reason, @Nullable PeerId leader, long epoch, Zxid last, String detail) {
        outside.roleChanged(from, to, reason, leader, epoch, last, detail);
        invariants.all.forEach(invariant -> invariant.onRoleEnd(reason, leader));
        state.onRoleChange(to, leader);
    }

    @Override
    public void step(FailoverStep.Kind kind, @Nullable PeerId peer, long epoch, Zxid zxid, String detail) {
        outside.step(kind, peer, epoch, zxid, detail);
        state.period.onFailoverStep(kind, epoch);
        invariants.all.forEach(invariant -> invariant.onFailoverStep(kind, peer));
    }

    @Override
    public void dropped(PeerId from, Message message, Dropped reason) {
        outside.dropped(from, message, reason);
    }

    @Override
    public void mark(Mark mark) {
        outside.mark(mark);
        for (PeerInvariant invariant : invariants.onMark) {
            invariant.onMark(mark);
        }
    }
}
