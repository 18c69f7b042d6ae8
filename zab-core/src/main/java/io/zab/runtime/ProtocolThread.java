package io.zab.runtime;

import io.zab.NodeListener;
import io.zab.Reason;
import io.zab.Role;
import io.zab.protocol.Peer;
import io.zab.protocol.PeerStatus;
import io.zab.transport.Endpoint;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Drives the peer. Each round takes the queued inputs, passes them to the peer and dispatches its effects. A round runs
 * for each burst of input, and at least every tenth of a heartbeat or every 5 ms, whichever is longer. It does no I/O
 * and runs no application code. {@link RoundRunner} lets the log and network threads run rounds too; in this package,
 * "the protocol thread" means the thread that is running one.
 *
 * <p>It also shuts the node down in order: the role and all requests, then the links, then the log and apply threads.
 */
final class ProtocolThread implements Runnable {
    private static final long STATUS_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
    /** The reason for not being ready is logged every second for a minute, then every minute. */
    private static final long MISSING_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long MINUTE_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final long ROUND_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(5);

    private final Peer peer;
    private final Mailbox<Input> mailbox;
    private final RoundRunner rounds;
    private final NodeEffects effects;
    private final InflightProposals inflight;
    private final OpenReads reads;
    private final StatusBoard board;
    private final Callbacks callbacks;
    private final Endpoint endpoint;
    private final Runnable closeOthers;
    private final NodeLog log;
    private final long roundNanos;
    private final StopSignal stop;
    private final DiskStallMonitor disk;
    private final ApplyStallMonitor stalls;
    private final MountGate mounts;
    private final MountEvents mountEvents;
    private final MembershipLog membership;

    private long statusNanos;
    private long missingNanos;
    private long unreadyNanos;
    /** The epoch that this node leads, or 0. */
    private long ledEpoch;

    ProtocolThread(
            Peer peer,
            Mailbox<Input> mailbox,
            RoundRunner rounds,
            NodeEffects effects,
            InflightProposals inflight,
            OpenReads reads,
            StatusBoard board,
            Callbacks callbacks,
            Endpoint endpoint,
            Runnable closeOthers,
            StopSignal stop,
            NodeLog log,
            DiskStallMonitor disk,
            ApplyStallMonitor stalls,
            MountGate mounts,
            MountEvents mountEvents,
            MembershipLog membership,
            long heartbeatNanos) {
        this.membership = membership;
        this.stalls = stalls;
        this.mounts = mounts;
        this.mountEvents = mountEvents;
        this.peer = peer;
        this.mailbox = mailbox;
        this.rounds = rounds;
        this.effects = effects;
        this.inflight = inflight;
        this.reads = reads;
        this.board = board;
        this.callbacks = callbacks;
        this.endpoint = endpoint;
        this.closeOthers = closeOthers;
        this.stop = stop;
        this.log = log;
        this.disk = disk;
        this.roundNanos = Math.max(ROUND_NANOS_MIN, heartbeatNanos / 10);
    }

    @Override
    public void run() {
        try {
            unreadyNanos = System.nanoTime();
            missingNanos = unreadyNanos;
            peer.start(unreadyNanos);
            effects.flush();
            publishAndNotify(peer.status(), unreadyNanos);
            rounds.runUntilStopped(this::round, roundNanos);
        } catch (Throwable t) {
            stop.stop(Reason.INVARIANT_BROKEN, "the protocol thread failed: " + t, t);
        } finally {
            end();
        }
    }

    private boolean round(List<Input> inputs) {
        long now = System.nanoTime();
        peer.tick(now, System.currentTimeMillis());
        // Register all requests first, so that they are still settled if the peer throws on an earlier input.
        for (Input input : inputs) {
            if (input instanceof PendingProposal request) {
                inflight.add(request);
            } else if (input instanceof PendingTransfer transfer) {
                effects.registerTransfer(transfer);
            } else if (input instanceof PendingChange change) {
                effects.changes().register(change);
            } else if (input instanceof PendingRead<?> read) {
                reads.add(read);
            }
        }
        for (Input input : inputs) {
            if (input instanceof PendingProposal request) {
                mounts.submit(request, peer);
            } else {
                input.deliverTo(peer);
            }
        }
        mounts.advance(peer, effects, now);
        peer.applyStalled(stalls.measure(now));
        peer.endOfInput();
        effects.flush();
        if (peer.hasLeft()) {
            stop.close();
        }
        // Building a status is costly relative to a short round, so publish it at most every 5 ms under load.
        // Role changes and failover steps are published immediately.
        if (effects.hasEvents() || inputs.isEmpty() || now - statusNanos >= STATUS_NANOS) {
            statusNanos = now;
            publish(stalls.check(disk.check(peer.status(), now)), now);
            board.replicas().update(peer, board.peer(), board.isObserver(), now);
            log.metrics().checkStalls(disk.isStalled(), stalls.isStalled());
        }
        return peer.isWaitingForApply();
    }

    private void publish(PeerStatus status, long now) {
        membership.update(board.peer(), status);
        boolean observed =
                status.role() == Role.LEADING && !status.members().observers().isEmpty();
        board.publishObservers(observed ? peer.observers() : List.of(), now);
        publishAndNotify(status, now);
        if (status.ready()) {
            missingNanos = now;
        } else if (now - missingNanos >= (now - unreadyNanos < MINUTE_NANOS ? MISSING_NANOS : MINUTE_NANOS)) {
            missingNanos = now;
            log.info("not ready: " + board.notReadyReason());
        }
    }

    /** Publishes the status, then notifies the listener, reporting what ended before what began. */
    private void publishAndNotify(PeerStatus status, long now) {
        boolean ready = status.ready();
        boolean turned = board.peer().ready() != ready;
        if (turned && ready) {
            log.logReady(status, (now - unreadyNanos) / 1_000_000);
        }
        PeerStatus before = board.peer();
        board.publish(status, now);
        log.metrics().checkPeers(before.peers(), status.peers());
        // A leader that is stalled for a while keeps its term, so that onLeading never repeats an epoch.
        long leads = status.role() == Role.LEADING && (ready || status.epoch() == ledEpoch) ? status.epoch() : 0;
        boolean led = ledEpoch != 0;
        boolean leadershipChanged = leads != ledEpoch;
        ledEpoch = leads;
        if (leadershipChanged && led) {
            notifyListeners(NodeListener::onNotLeading);
        }
        if (turned && !ready) {
            unreadyNanos = now;
            notifyListeners(listener -> listener.onReady(false));
        }
        effects.publishEvents(this::notifyListeners);
        if (turned && ready) {
            notifyListeners(listener -> listener.onReady(true));
        }
        if (leadershipChanged && leads != 0) {
            notifyListeners(listener -> listener.onLeading(leads));
        }
    }

    /**
     * Shuts the node down. Every step runs even if an earlier one fails, so that no future or thread is left hanging.
     */
    private void end() {
        stop.onThreadExit();
        StopSignal.Stop request = stop.get();
        Reason reason = request == null ? Reason.CLOSED : request.reason();
        Throwable failure = stop.failure();
        if (failure != null) {
            board.publishFailure(failure);
        }
        List<Input> late = new ArrayList<>();
        attempt("drain the mailbox", () -> {
            mailbox.close();
            late.addAll(mailbox.poll());
        });
        attempt("end the role", () -> peer.close(reason));
        attempt("settle requests", () -> RequestShutdown.settle(late, inflight, reads, effects));
        attempt("fail transfer requests", effects::failTransfers);
        attempt("fail voter changes", effects.changes()::failAll);
        attempt("publish the final status", () -> publishAndNotify(peer.status(), System.nanoTime()));
        attempt("notify the listeners", () -> effects.publishEvents(this::notifyListeners));
        attempt("flush pending work", effects::flush);
        if (failure != null) {
            attempt("report the fatal error", () -> notifyListeners(listener -> listener.onFatalError(failure)));
        }
        attempt("end waits for mounts", mounts::stop);
        attempt("close the endpoint", endpoint::close);
        attempt("stop the other threads", closeOthers);
    }

    private void notifyListeners(Consumer<NodeListener> event) {
        mountEvents.publish(event);
        callbacks.notifyListener(event);
        event.accept(log.metrics());
    }

    private void attempt(String what, Runnable action) {
        try {
            action.run();
        } catch (Throwable t) {
            try {
                log.warn("could not " + what + " during shutdown", t);
            } catch (Throwable loggingFailure) {
                // Out of memory while logging. Continue with the next step.
            }
        }
    }
}
