package io.zab.zookeeper.internal.session;

import io.zab.collect.PersistentMap;
import io.zab.zookeeper.internal.state.Command;
import io.zab.zookeeper.internal.state.Sessions;
import io.zab.zookeeper.internal.state.State;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Proposes what the state needs after an upgrade, or after the restore of a backup. Every node does so, and a repeated
 * command changes nothing.
 *
 * <p>A restore ends the backup's sessions, because their clients may hold locks that the backup lacks.
 */
final class Transitions {
    private static final long ACTIVATION_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Host host;
    private final Outbox outbox;
    private final boolean startedInactive;
    private @Nullable Long activeSince;
    private boolean upgrading;
    private int closing;

    Transitions(Host host, Outbox outbox) {
        this.host = host;
        this.outbox = outbox;
        this.startedInactive = host.activeVersion() == 0;
    }

    /** Proposes the commands that are due, and returns whether the state is fit for handshakes. */
    boolean advance(State state) {
        boolean activating = isActivating(state);
        if (!upgrading && host.activeVersion() > state.version()) {
            upgrading = true;
            outbox.sendNow(new Command.Upgrade(host.activeVersion()), _ -> upgrading = false);
        }
        if (closing == 0 && host.restoredFrom() != 0) {
            closeSessions(state, state.imports().zxidBase() + host.restoredFrom());
        }
        return closing == 0 && !activating;
    }

    /**
     * A new cluster activates the newest version just after the first, unless a node is older. Clients wait for that,
     * because tests expect consecutive zxids from a new server.
     */
    private boolean isActivating(State state) {
        if (!startedInactive || state.zxid() != 0 || host.activeVersion() == State.VERSION) {
            return false;
        }
        if (activeSince == null) {
            activeSince = host.nanoTime();
        }
        return host.nanoTime() - activeSince < ACTIVATION_NANOS;
    }

    private void closeSessions(State state, long backupZxid) {
        for (PersistentMap.Node<Long, Sessions.Session> session :
                state.sessions().byId()) {
            if (session.key() > backupZxid) {
                break;
            }
            // Release 0.3.0 let clients resume after a restore. An upgrade keeps those sessions.
            if (session.value().generation() <= backupZxid) {
                close(session.key(), session.value().generation());
            }
        }
        if (closing == 0 && state.zxid() <= backupZxid) {
            // Any record raises the zxid. Without one, old clients would be refused as ahead, and not learn of their
            // expiry.
            close(0, 0);
        }
    }

    private void close(long session, long generation) {
        closing++;
        outbox.sendInBackground(() -> new Command.Close(session, generation, 0), _ -> closing--);
    }
}
