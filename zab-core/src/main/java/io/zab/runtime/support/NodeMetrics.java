package io.zab.runtime.support;

import io.zab.FailoverStep;
import io.zab.MetricsListener;
import io.zab.MetricsListener.Stall;
import io.zab.NodeListener;
import io.zab.PeerId;
import io.zab.Reason;
import io.zab.Role;
import io.zab.RoleChange;
import io.zab.Zxid;
import io.zab.protocol.PeerStatus;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reports a node's measurements to its {@link MetricsListener}s and to Flight Recorder, on the thread where they occur.
 * The protocol thread calls the {@link NodeListener} methods directly.
 */
public final class NodeMetrics implements NodeListener {
    /** An operation whose duration is being measured. */
    public interface Span {
        Span NONE = _ -> {};

        void end(@Nullable Throwable failure);
    }

    private final NodeLog log;
    private final FlightRecording recording;
    private volatile MetricsListener[] listeners = {};

    // Confined to the protocol thread.
    private final Set<Stall> stalled = EnumSet.noneOf(Stall.class);
    private boolean ready;
    private boolean inFailover;
    private long failoverNanos;
    private long slowNodeWaitNanos;

    NodeMetrics(String cluster, PeerId self, NodeLog log) {
        this.log = log;
        this.recording = new FlightRecording(cluster, self, log);
    }

    public synchronized void add(MetricsListener listener) {
        if (!Arrays.asList(listeners).contains(listener)) {
            MetricsListener[] more = Arrays.copyOf(listeners, listeners.length + 1);
            more[more.length - 1] = listener;
            listeners = more;
        }
    }

    public synchronized void remove(MetricsListener listener) {
        listeners =
                Arrays.stream(listeners).filter(each -> !each.equals(listener)).toArray(MetricsListener[]::new);
    }

    public boolean hasListeners() {
        return listeners.length > 0;
    }

    /** Any thread. Allocates nothing, and relies on the monitor of the calling thread to report a listener that blocks. */
    public void onProposal(long submittedNanos, @Nullable Throwable failure) {
        for (MetricsListener listener : listeners) {
            try {
                listener.onProposal(submittedNanos, failure);
            } catch (Throwable t) {
                warn(listener, t);
            }
        }
    }

    /** Protocol thread. */
    public void onDelayed() {
        publish(MetricsListener::onProposalDelayed);
    }

    /** Log thread. */
    public Span beginFsync() {
        JfrEvents jfr = recording.events();
        Span recorded = jfr == null ? Span.NONE : jfr.beginFsync();
        if (!hasListeners()) {
            return recorded;
        }
        long began = System.nanoTime();
        return failure -> {
            long nanos = System.nanoTime() - began;
            recorded.end(failure);
            publish(listener -> listener.onFsync(nanos));
        };
    }

    /** Any thread. */
    public Span beginSnapshot(Zxid zxid) {
        JfrEvents jfr = recording.events();
        Span recorded = jfr == null ? Span.NONE : jfr.beginSnapshot(zxid);
        long began = System.nanoTime();
        return failure -> {
            long nanos = System.nanoTime() - began;
            recorded.end(failure);
            publish(listener -> listener.onSnapshot(nanos, failure));
        };
    }

    /** Any thread. */
    public Span beginBackup() {
        long began = System.nanoTime();
        return failure -> {
            long nanos = System.nanoTime() - began;
            publish(listener -> listener.onBackup(nanos, failure));
        };
    }

    /** Reports a difference between the ids of two published lists. Protocol thread. Allocates nothing otherwise. */
    public void checkPeers(List<PeerStatus.Other> before, List<PeerStatus.Other> after) {
        boolean same = before.size() == after.size();
        for (int i = 0; same && i < after.size(); i++) {
            same = before.get(i).peer().equals(after.get(i).peer());
        }
        if (!same) {
            publish(MetricsListener::onPeersChanged);
        }
    }

    /** Reports how much this total has grown since the last call. Protocol thread. */
    public void checkSlowNodeWait(long totalNanos) {
        long nanos = totalNanos - slowNodeWaitNanos;
        if (nanos > 0) {
            slowNodeWaitNanos = totalNanos;
            publish(listener -> listener.onSlowNodeWait(nanos));
        }
    }

    /** Reports the stalls that have begun since the last call. Protocol thread. */
    public void checkStalls(boolean disk, boolean stateMachine) {
        recording.poll();
        check(Stall.DISK, disk);
        check(Stall.STATE_MACHINE, stateMachine);
    }

    private void check(Stall stall, boolean isStalled) {
        if (!isStalled) {
            stalled.remove(stall);
        } else if (stalled.add(stall)) {
            onStall(stall);
        }
    }

    /** Protocol thread. */
    public void onStall(Stall stall) {
        JfrEvents jfr = recording.events();
        if (jfr != null) {
            jfr.onStall(stall);
        }
        publish(listener -> listener.onStall(stall));
    }

    @Override
    public void onRoleChange(RoleChange change) {
        JfrEvents jfr = recording.events();
        if (jfr != null) {
            jfr.onRoleChange(change);
        }
        if (change.reason() == Reason.DISK_STALLED) {
            check(Stall.DISK, true);
        }
        if (change.to() == Role.LOOKING && hasListeners()) {
            publish(listener -> listener.onElection(change.reason()));
        }
    }

    @Override
    public void onFailoverStep(FailoverStep step) {
        if (step.kind() == FailoverStep.Kind.LOOKING && ready) {
            ready = false;
            inFailover = true;
            failoverNanos = step.nanos();
        } else if (step.kind() == FailoverStep.Kind.READY) {
            JfrEvents jfr = recording.events();
            if (jfr != null) {
                jfr.onReady(step.epoch());
            }
            if (inFailover && hasListeners()) {
                long nanos = step.nanos() - failoverNanos;
                publish(listener -> listener.onFailover(nanos));
            }
            ready = true;
            inFailover = false;
        }
    }

    private void publish(Consumer<MetricsListener> event) {
        for (MetricsListener listener : listeners) {
            boolean watched = false;
            try {
                watched = log.watchdog().begin();
                event.accept(listener);
            } catch (Throwable t) {
                warn(listener, t);
            } finally {
                log.watchdog().end(watched);
            }
        }
    }

    private void warn(MetricsListener listener, Throwable cause) {
        try {
            log.warnRateLimited(
                    "metrics listener",
                    "the metrics listener " + listener.getClass().getName() + " threw " + cause
                            + "; the node keeps running");
        } catch (Throwable _) {
            // Out of memory, or the exception's own methods throw.
        }
    }
}
