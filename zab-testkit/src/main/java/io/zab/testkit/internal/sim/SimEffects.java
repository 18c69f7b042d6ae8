package io.zab.testkit.internal.sim;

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
import io.zab.testkit.internal.model.ModelPeer;
import io.zab.testkit.internal.model.Violation;
import org.jspecify.annotations.Nullable;

/**
 * Reports the effects of a simulated peer to the model and dispatches them to the network, the log and the application.
 */
final class SimEffects implements Effects {
    private final SimProcess process;
    private final Environment environment;
    private final ModelPeer model;
    private final SimLogThread log;
    private final SimApplyThread apply;
    private final SimClients clients;
    private final int id;
    private long effectCount;
    private long drops;
    private boolean leads;

    SimEffects(
            SimProcess process, Environment environment, SimLogThread log, SimApplyThread apply, SimClients clients) {
        this.process = process;
        this.environment = environment;
        this.model = process.model();
        this.log = log;
        this.apply = apply;
        this.clients = clients;
        this.id = process.id();
    }

    /** Returns a counter that increases with every observable effect. */
    long effectCount() {
        return effectCount;
    }

    /** Returns the number of messages that the peer has dropped. */
    long drops() {
        return drops;
    }

    /** Whether the peer currently reports itself as an established leader. */
    boolean leads() {
        return leads;
    }

    private void countEffect() {
        effectCount++;
        if (!process.inRound()) {
            throw new Violation("Effects", "core", model + " emitted an effect outside a round");
        }
    }

    // ---- Links

    @Override
    public void send(PeerId to, long link, Message message) {
        countEffect();
        environment.model().listeners().send(model, to, message);
        process.onSend(to, message);
        environment.transmit(process, to, link, message);
    }

    @Override
    public void disconnect(PeerId to, long link, String why) {
        countEffect();
        environment.note(id, "disconnects " + to, why, link);
        environment.disconnect(process, to, link, why);
    }

    // ---- Log

    @Override
    public void store(long number, StoreOp op) {
        countEffect();
        environment.note(id, "store", op, number);
        environment.model().asked(model, number, op);
        process.onStore(op);
        log.offer(number, op);
    }

    @Override
    public void read(long read, ReadOp op) {
        countEffect();
        log.offer(read, op);
    }

    // ---- Application

    @Override
    public void apply(Batch batch) {
        countEffect();
        environment.model().queuedForApply(model, batch);
        apply.offer(batch);
    }

    @Override
    public void restore(SnapshotHeader header) {
        countEffect();
        apply.offer(header);
    }

    @Override
    public void numbered(WriteRequest request, Zxid incarnation, long sequence) {
        countEffect();
        clients.numbered(request, sequence);
    }

    @Override
    public void settle(WriteRequest request, Outcome outcome) {
        effectCount++;
        clients.settle(request, outcome);
    }

    @Override
    public void barrierReached(ReadRequest barrier, Zxid point) {
        countEffect();
        SimRead read = (SimRead) barrier;
        clients.readIndexed(read, point);
        if (read.renewal) {
            process.leaseIndex = Zxid.max(process.leaseIndex, point);
            process.leases.add(read, point);
        } else {
            apply.offer(new SimReads.IndexedRead(read, point));
        }
    }

    @Override
    public void barrierFailed(ReadRequest barrier, Outcome.Cause cause, ReadRequest.Phase phase) {
        effectCount++;
        clients.readFailed((SimRead) barrier, cause, phase);
    }

    @Override
    public void transferred(TransferRequest transfer, @Nullable String why) {
        clients.transferred(transfer, why);
    }

    @Override
    public void changed(ChangeRequest request, ChangeOutcome outcome) {
        effectCount++;
        process.changes().changed(request, outcome);
    }

    // ---- Notifications

    @Override
    public void roleChanged(
            Role from, Role to, Reason reason, @Nullable PeerId leader, long epoch, Zxid last, String detail) {
        effectCount++;
        environment.note(
                id,
                "role",
                from + " -> " + to + " " + reason + (leader == null ? "" : " leader " + leader) + " epoch " + epoch
                        + " last " + last + (detail.isEmpty() ? "" : " (" + detail + ")"),
                to.ordinal());
        leads = false;
        environment.model().role(model, from, to, reason);
        environment.model().listeners().turned(model, to, reason, leader);
        if (reason == Reason.ROLLED_BACK || environment.stopsItself(process, reason)) {
            process.isMarkedRolledBack();
        }
    }

    @Override
    public void step(FailoverStep.Kind kind, @Nullable PeerId other, long epoch, Zxid zxid, String detail) {
        effectCount++;
        String text = kind + (other == null ? "" : " peer " + other) + " epoch " + epoch + " " + zxid
                + (detail.isEmpty() ? "" : " (" + detail + ")");
        environment.note(id, "step", text, kind.ordinal());
        if (kind == FailoverStep.Kind.ESTABLISHED) {
            leads = true;
            environment.model().listeners().established(model, epoch);
        }
        if (kind == FailoverStep.Kind.SYNCHRONISING && other != null) {
            process.synchronises(other);
        }
        environment.step(process, kind, other, epoch, text);
    }

    @Override
    public void dropped(PeerId from, Message message, Dropped why) {
        environment.note(id, "drop " + why, message, from.value());
        environment.model().dropped(message);
        drops++;
    }

    @Override
    public void mark(Mark mark) {
        environment.mark(id, mark);
    }
}
