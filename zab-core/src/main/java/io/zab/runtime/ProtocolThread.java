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
 * The one thread that owns the peer: takes what waits, gives it to the peer, hands over what the peer asks for. A round for each burst of input, and at least one
 * every tenth of a heartbeat, or every 5 ms if that is longer. It never waits for anything but its mailbox, does no I/O and runs nothing of the application.
 *
 * <p>It also ends the node, in order: the role, with it every request; the links; then log and application.
 */
final class ProtocolThread implements Runnable {
    private static final long STATUS_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
    /** What is missing is said each second for a minute, and then each minute. */
    private static final long MISSING_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long MINUTE_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final long ROUND_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(5);

    private final Peer peer;
    private final Mailbox<Input> mailbox;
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
    private final MountGate mounts;
    private final MountEvents mountEvents;

    private long statusNanos;
    private long missingNanos;
    private long unreadyNanos;
    /** 0 if it does not lead. */
    private long ledEpoch;

    ProtocolThread(
            Peer peer,
            Mailbox<Input> mailbox,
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
            MountGate mounts,
            MountEvents mountEvents,
            long heartbeatNanos) {
        this.mounts = mounts;
        this.mountEvents = mountEvents;
        this.peer = peer;
        this.mailbox = mailbox;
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
            show(peer.status(), unreadyNanos);
            while (stop.get() == null) {
                round(mailbox.take(System.nanoTime() + roundNanos));
            }
        } catch (Throwable t) {
            stop.stop(Reason.INVARIANT_BROKEN, "the protocol thread failed: " + t, t);
        } finally {
            end();
        }
    }

    private void round(List<Input> inputs) {
        long now = System.nanoTime();
        peer.tick(now, System.currentTimeMillis());
        // All of them first: if the peer throws at one, those behind it are known and will be settled.
        for (Input input : inputs) {
            if (input instanceof PendingProposal request) {
                inflight.add(request);
            } else if (input instanceof PendingTransfer wish) {
                effects.asked(wish);
            } else if (input instanceof PendingRead<?> read) {
                reads.add(read);
            }
        }
        for (Input input : inputs) {
            if (input instanceof PendingProposal request) {
                mounts.submit(request, peer);
            } else {
                input.giveTo(peer);
            }
        }
        mounts.advance(peer, effects, now);
        peer.endOfInput();
        effects.flush();
        if (peer.hasLeft()) {
            stop.close();
        }
        // A status is worth much of a short round: it follows a millisecond later, or when nothing else comes. What has
        // changed of role and failover shows at once.
        if (effects.hasNews() || inputs.isEmpty() || now - statusNanos >= STATUS_NANOS) {
            statusNanos = now;
            publish(disk.check(peer.status(), now), now);
        }
    }

    private void publish(PeerStatus status, long now) {
        if (status.counts() != board.peer().counts()) {
            log.info(
                    status.counts()
                            ? "its data directory counts in quorums, from " + status.committed() + " on"
                            : "its data directory is not the one that the cluster counts for this peer: it learns from the"
                                    + " leader, serves, and counts once the leader has bound it");
        }
        show(status, now);
        if (status.ready()) {
            missingNanos = now;
        } else if (now - missingNanos >= (now - unreadyNanos < MINUTE_NANOS ? MISSING_NANOS : MINUTE_NANOS)) {
            missingNanos = now;
            log.info("not ready: " + board.missing());
        }
    }

    /** To all who ask, and then to those who listen: what has ended before what has begun. */
    private void show(PeerStatus status, long now) {
        boolean ready = status.ready();
        boolean turned = board.peer().ready() != ready;
        if (turned && ready) {
            log.ready(status, (now - unreadyNanos) / 1_000_000);
        }
        board.publish(status, now);
        long leads = ready && status.role() == Role.LEADING ? status.epoch() : 0;
        boolean led = ledEpoch != 0;
        boolean leadsAnew = leads != ledEpoch;
        ledEpoch = leads;
        if (leadsAnew && led) {
            notifyListeners(NodeListener::onNotLeading);
        }
        if (turned && !ready) {
            unreadyNanos = now;
            notifyListeners(listener -> listener.onReady(false));
        }
        effects.tellNews(this::notifyListeners);
        if (turned && ready) {
            notifyListeners(listener -> listener.onReady(true));
        }
        if (leadsAnew && leads != 0) {
            notifyListeners(listener -> listener.onLeading(leads));
        }
    }

    /** Whatever fails in here, the rest is done: no future may hang, no thread stay. */
    private void end() {
        stop.threadEnds();
        StopSignal.Stop why = stop.get();
        Reason reason = why == null ? Reason.CLOSED : why.reason();
        Throwable failure = stop.failure();
        if (failure != null) {
            board.failed(failure);
        }
        List<Input> late = new ArrayList<>();
        attempt("take what waits", () -> {
            mailbox.close();
            late.addAll(mailbox.poll());
        });
        attempt("end the role", () -> peer.close(reason));
        attempt("settle requests", () -> RequestShutdown.settle(late, inflight, reads, effects));
        attempt("answer wishes", effects::endWishes);
        attempt("publish the end", () -> show(peer.status(), System.nanoTime()));
        attempt("tell what has happened", () -> effects.tellNews(this::notifyListeners));
        attempt("hand over", effects::flush);
        if (failure != null) {
            attempt("tell why", () -> notifyListeners(listener -> listener.onFatalError(failure)));
        }
        attempt("end waits for mounts", mounts::stop);
        attempt("close the endpoint", endpoint::close);
        attempt("close the others", closeOthers);
    }

    private void notifyListeners(Consumer<NodeListener> event) {
        mountEvents.publish(event);
        callbacks.tell(event);
    }

    private void attempt(String what, Runnable action) {
        try {
            action.run();
        } catch (Throwable t) {
            try {
                log.warn("could not " + what + " while the node ends", t);
            } catch (Throwable wordless) {
                // No memory even for that. What follows is done all the same.
            }
        }
    }
}
