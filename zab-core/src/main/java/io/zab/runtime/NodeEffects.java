package io.zab.runtime;

import io.zab.FailoverStep;
import io.zab.NodeListener;
import io.zab.PeerId;
import io.zab.Reason;
import io.zab.Role;
import io.zab.RoleChange;
import io.zab.Zxid;
import io.zab.message.Batch;
import io.zab.message.Message;
import io.zab.message.ReadOp;
import io.zab.message.SnapshotHeader;
import io.zab.message.StoreOp;
import io.zab.protocol.Barrier;
import io.zab.protocol.Dropped;
import io.zab.protocol.Effects;
import io.zab.protocol.Mark;
import io.zab.protocol.Outcome;
import io.zab.protocol.PeerStatus;
import io.zab.protocol.Request;
import io.zab.protocol.Transfer;
import io.zab.transport.Endpoint;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What the protocol asks for, carried out: messages go to the endpoint at once; what other threads do is collected during a round and handed over at its end, one
 * batch for each. Confined to the protocol thread.
 */
final class NodeEffects implements Effects {
    private final Endpoint endpoint;
    private final LogThread logThread;
    private final ApplyThread applyThread;
    private final InflightProposals inflight;
    private final OpenReads reads;
    private final Callbacks callbacks;
    private final StatusBoard board;
    private final RequestExceptions exceptions;
    private final StopSignal stop;
    private final NodeLog log;

    private List<LogWork> forLog = new ArrayList<>();
    private List<ApplyWork> forApply = new ArrayList<>();
    private List<PendingOperation<?>> settled = new ArrayList<>();
    private List<PendingOperation<?>> done = new ArrayList<>();
    private final Set<Transfer> wishes = new LinkedHashSet<>();
    private final List<Consumer<NodeListener>> news = new ArrayList<>();
    private boolean readsExpired;
    private long roleSinceNanos = System.nanoTime();
    private final LeaderFlapDetector flapDetector = new LeaderFlapDetector();

    NodeEffects(
            Endpoint endpoint,
            LogThread logThread,
            ApplyThread applyThread,
            InflightProposals inflight,
            OpenReads reads,
            Callbacks callbacks,
            StatusBoard board,
            RequestExceptions exceptions,
            StopSignal stop,
            NodeLog log) {
        this.endpoint = endpoint;
        this.logThread = logThread;
        this.applyThread = applyThread;
        this.inflight = inflight;
        this.reads = reads;
        this.callbacks = callbacks;
        this.board = board;
        this.exceptions = exceptions;
        this.stop = stop;
        this.log = log;
    }

    /** The end of a round: hands over what was collected. */
    void flush() {
        if (!forLog.isEmpty()) {
            logThread.hand(forLog);
            forLog = new ArrayList<>();
        }
        if (readsExpired) {
            readsExpired = false;
            forApply.add(new ApplyWork.ForgetReads());
        }
        if (!forApply.isEmpty()) {
            applyThread.hand(forApply);
            forApply = new ArrayList<>();
        }
        if (!done.isEmpty()) {
            callbacks.done(done);
            done = new ArrayList<>();
        }
        if (!settled.isEmpty()) {
            callbacks.deliver(settled);
            settled = new ArrayList<>();
        }
    }

    /** Whether role or failover have moved, so that the status has to follow at once. */
    boolean hasNews() {
        return !news.isEmpty();
    }

    /** Once the status shows it: whoever is told may ask. */
    void tellNews(Consumer<Consumer<NodeListener>> listeners) {
        news.forEach(listeners);
        news.clear();
    }

    // ---- Network

    @Override
    public void send(PeerId to, long link, Message message) {
        if (message instanceof Message.Reject reject) {
            tellRefusal(to, reject.reason(), reject.why());
        } else if (message instanceof Message.Forgotten forgotten) {
            tellRefusal(to, Message.Rejection.ROLLED_BACK, forgotten.why());
        }
        endpoint.send(to, link, message);
    }

    /** Most of them are part of finding one's way; for these somebody has to see to a directory. */
    private void tellRefusal(PeerId peer, Message.Rejection reason, String why) {
        board.peerErrors().recordRejection(peer, reason, why);
        String refused = "peer " + peer + " is refused: " + why;
        switch (reason) {
            case ROLLED_BACK ->
                log.limited(
                        "rolled back " + peer,
                        refused
                                + ". When it has stopped, start it again: it sets this directory aside and learns everything anew."
                                + " Never put a peer's directory back from a copy, delete it instead");
            case FOREIGN_HISTORY -> log.limited("foreign " + peer, refused);
            default -> log.debug("{}, {}", refused, reason);
        }
    }

    @Override
    public void disconnect(PeerId peer, long link, String why) {
        log.limited("disconnect " + peer, "the link to peer " + peer + " is broken off: " + why);
        endpoint.disconnect(peer, link, why);
    }

    // ---- Log and application

    @Override
    public void store(long number, StoreOp op) {
        forLog.add(new LogWork.Perform(number, op));
    }

    @Override
    public void read(long id, ReadOp op) {
        forLog.add(new LogWork.Read(id, op));
    }

    @Override
    public void apply(Batch batch) {
        forApply.add(new ApplyWork.Apply(batch));
    }

    @Override
    public void restore(SnapshotHeader header) {
        forApply.add(new ApplyWork.Restore(header));
    }

    // ---- Requests

    @Override
    public void numbered(Request request, Zxid incarnation, long sequence) {
        inflight.assignSequence((PendingProposal) request, sequence);
    }

    @Override
    public void settle(Request request, Outcome outcome) {
        PendingProposal pending = (PendingProposal) request;
        long sequence = pending.sequence;
        if (inflight.settle(pending)) {
            done.add(pending);
        }
        PeerStatus then = board.peer();
        String stoppedBy = stop.what();
        // If it is decided already it was applied, and the word of that is perhaps held back by the next transaction,
        // which hangs.
        pending.fail(() -> exceptions.settled(outcome, pending.deadline(), sequence, then, stoppedBy));
        settled.add(pending);
    }

    /** The node ends: the protocol will use up no more sequences, the application run no more reads. */
    void done(List<? extends PendingOperation<?>> rest) {
        done.addAll(rest);
    }

    // ---- Hand-over

    /** The peer is about to be given this wish: however it ends, it is answered. */
    void asked(PendingTransfer wish) {
        wishes.add(wish);
    }

    @Override
    public void transferred(Transfer wish, @Nullable String why) {
        // The protocol knows that its part has ended, and not what has ended the node.
        boolean ends = why != null && stop.get() != null;
        answer(wish, ends ? why + "; " + RequestExceptions.ended(stop.what()) : why);
    }

    /** The node ends: nobody else answers. */
    void endWishes() {
        String why = RequestExceptions.ended(stop.what());
        List.copyOf(wishes).forEach(wish -> answer(wish, why));
    }

    private void answer(Transfer wish, @Nullable String why) {
        if (wishes.remove(wish)) {
            PendingTransfer pending = (PendingTransfer) wish;
            pending.answered();
            callbacks.deliver(pending, why == null ? null : exceptions.transferFailed(pending.target(), why));
        }
    }

    // ---- Reads

    @Override
    public void barrierReached(Barrier barrier, Zxid point) {
        forApply.add(new ApplyWork.Read((PendingRead<?>) barrier, point));
    }

    @Override
    public void barrierFailed(Barrier barrier, Outcome.Cause cause, Barrier.Phase phase) {
        PendingRead<?> read = (PendingRead<?>) barrier;
        reads.remove(read);
        // One that is pointed stands in the queue of the apply thread, which is told to forget it; but at the end of
        // the node nobody tells it that.
        if (phase != Barrier.Phase.POINTED || cause == Outcome.Cause.CLOSED) {
            done.add(read);
        } else {
            RuntimeMark.READ_EXPIRED_IN_THE_QUEUE.hit();
            readsExpired = true;
        }
        PeerStatus then = board.peer();
        String stoppedBy = stop.what();
        read.fail(() -> exceptions.unread(cause, phase, read.deadline(), then, stoppedBy));
        settled.add(read); // as in settle: the next read may hang
    }

    // ---- What is told

    @Override
    public void roleChanged(
            Role from, Role to, Reason reason, @Nullable PeerId leader, long epoch, Zxid last, String detail) {
        long now = System.nanoTime();
        RoleChange change = new RoleChange(Instant.now(), from, to, reason, leader, epoch, last, detail);
        log.role(change, board.peer().committed(), (now - roleSinceNanos) / 1_000_000);
        roleSinceNanos = now;
        String often = to == Role.LOOKING ? flapDetector.recordLoss(reason, now) : null;
        if (often != null) {
            log.limited("leader losses", often);
        }
        board.add(change);
        news.add(listener -> listener.onRoleChange(change));
        if (to == Role.STOPPED && stop.get() == null) {
            stopsItself(reason, detail);
        }
    }

    /** The peer takes no part any more, and nobody here has asked for that. */
    private void stopsItself(Reason reason, String detail) {
        String what = switch (reason) {
            case SUPERSEDED ->
                "another process with this peer's id has joined the cluster. Two processes must never share an id: close this node, or that process";
            case ROLLED_BACK ->
                "its data directory is older than it was: never put a peer's directory back from a copy, delete it instead. The next"
                        + " start sets this one aside in the folder quarantine, unless the log says that this could not be noted in it,"
                        + " and begins an empty one, which learns from the leader and then counts again by itself";
            case CONFIGURATION_REFUSED -> "its settings are not those of its cluster";
            default -> "the protocol takes no part any more";
        };
        String told = detail.isEmpty() ? what : what + ": " + detail;
        stop.stop(reason, told, null);
        Throwable failure = stop.failure();
        if (failure != null) {
            // Before the role is seen: whoever waits for it to become ready is told why it will not.
            board.failed(failure);
        }
    }

    @Override
    public void step(FailoverStep.Kind kind, @Nullable PeerId peer, long epoch, Zxid zxid, String detail) {
        tell(new FailoverStep(Instant.now(), System.nanoTime(), kind, peer, epoch, zxid, detail));
    }

    /** The first transaction of an epoch has been applied. */
    void firstWrite(Zxid zxid, long nanos) {
        Instant at = Instant.now().minusNanos(System.nanoTime() - nanos);
        tell(new FailoverStep(at, nanos, FailoverStep.Kind.FIRST_WRITE, null, zxid.epoch(), zxid, ""));
    }

    private void tell(FailoverStep step) {
        log.step(step);
        board.add(step);
        news.add(listener -> listener.onFailoverStep(step));
    }

    @Override
    public void dropped(PeerId from, Message message, Dropped why) {
        log.debug("dropped {} from peer {}: {}", message.getClass().getSimpleName(), from, why);
    }

    @Override
    public void mark(Mark mark) {
        // For tests only.
    }
}
