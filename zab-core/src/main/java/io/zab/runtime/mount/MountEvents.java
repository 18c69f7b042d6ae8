package io.zab.runtime.mount;

import io.zab.MountListener;
import io.zab.PeerId;
import io.zab.runtime.status.NodeScope;
import io.zab.transport.LinkLoss;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** Calls the listeners of a node's mounts, on the thread where the event occurs. */
public final class MountEvents {
    private final List<MountSpec> mounts;
    private final NodeScope scope;
    /** Peers whose last link was reset, and which have not refused a connection since. */
    private final Set<PeerId> reset = ConcurrentHashMap.newKeySet();

    private volatile boolean started;

    public MountEvents(List<MountSpec> mounts, NodeScope scope) {
        this.scope = scope;
        this.mounts = mounts;
    }

    /** Events are dropped until every mount has its host. */
    public void start() {
        started = true;
    }

    public void publish(Consumer<? super MountListener> event) {
        if (!started) {
            return;
        }
        for (MountSpec mount : mounts) {
            boolean watched = false;
            try {
                watched = scope.log().watchdog().begin();
                event.accept(mount.listener());
            } catch (OutOfMemoryError e) {
                // The mount has missed the event, so it might never take up a leader's duties.
                scope.stop().fail("the listener of a mount", e);
            } catch (RuntimeException | Error e) {
                scope.log().warn("the listener of " + mount.descriptor().label() + " threw an exception", e);
            } finally {
                scope.log().watchdog().end(watched);
            }
        }
    }

    public void onLinkUp(PeerId peer) {
        reset.remove(peer);
    }

    public void onLinkDown(PeerId peer, LinkLoss loss) {
        if (loss == LinkLoss.RESET) {
            reset.add(peer);
        }
    }

    public void onConnectionRefused(PeerId peer) {
        if (reset.remove(peer)) {
            publish(listener -> listener.onPeerGone(peer));
        }
    }

    /** Returns the reason of the first mount that is out of service. */
    public Optional<String> outOfServiceReason() {
        return mounts.stream()
                .flatMap(mount -> mount.listener().outOfServiceReason().stream())
                .findFirst();
    }
}
