package io.zab.recipes.internal.remote;

import static io.zab.recipes.internal.process.RecipeLog.LOG;

import io.zab.recipes.internal.format.Frame;
import io.zab.recipes.internal.format.Link;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a link to a second server, and gives it to {@link Uplink} when the client needs a server. The link is opened in
 * advance, because the handshakes of all clients of a failed server can take longer than a lease.
 */
final class Standby implements ServerLink.Owner {
    private static final int HEAD_START_TICKS = 4;
    private static final int BACKOFF_TICKS_MAX = 10 * Uplink.ROUND_TICKS;

    private enum State {
        /** There is no link. */
        CLOSED,
        /** The link awaits its first welcome. */
        OPENING,
        /** Another server than the one in use has welcomed the link. */
        READY,
        /** The link was ready, and awaits another welcome. */
        ASKED
    }

    private final RemoteHost host;
    private final Link.Dialer dialer;
    private State state = State.CLOSED;
    private @Nullable ServerLink link;
    private int server;
    private long dialTick;
    private int backoffTicks;

    Standby(RemoteHost host, Link.Dialer dialer) {
        this.host = host;
        this.dialer = dialer;
    }

    boolean isReady() {
        return state == State.READY || state == State.ASKED;
    }

    void tick() {
        if (link == null) {
            if (host.uplink.isAnswering() && host.uplink.ticks() >= dialTick) {
                state = State.OPENING;
                link = new ServerLink(host, dialer, this, true);
            }
        } else if (link.ticksSinceAsked() >= Uplink.WELCOME_TICKS) {
            link.fail("it did not answer");
        } else if (state == State.READY && link.ticksSinceAsked() >= Uplink.ROUND_TICKS) {
            ask();
            closeIfTokenChanged(link);
        }
    }

    /** Asks a ready link for another welcome. */
    void ask() {
        if (link != null && state == State.READY) {
            state = State.ASKED;
            link.askAgain();
        }
    }

    /** Returns whether its server was asked so recently that no further link should be opened yet. */
    boolean hasHeadStart() {
        return link != null && state == State.ASKED && link.ticksSinceAsked() < HEAD_START_TICKS;
    }

    private void closeIfTokenChanged(ServerLink checked) {
        host.tokens.read(current -> {
            if (checked.equals(link) && host.uplink.isAnswering() && !checked.usesToken(current)) {
                close();
            }
        });
    }

    /** Delays the next link. That lets a failover end first, and spreads the handshakes of many clients. */
    void postpone() {
        dialTick =
                host.uplink.ticks() + Uplink.ROUND_TICKS + Math.floorMod(host.settings.processId(), Uplink.ROUND_TICKS);
        backoffTicks = 1;
    }

    void closeIfAt(int serverInUse) {
        if (state != State.OPENING && server == serverInUse) {
            close();
        }
    }

    void close() {
        if (link == null) {
            return;
        }
        link.close();
        if (state == State.OPENING) {
            // There may be no other server, as behind one forwarded port.
            backoffTicks = Math.min(2 * backoffTicks, BACKOFF_TICKS_MAX);
            dialTick = Math.max(dialTick, host.uplink.ticks() + backoffTicks);
        } else {
            postpone();
        }
        forgetLink();
    }

    private void forgetLink() {
        link = null;
        state = State.CLOSED;
    }

    @Override
    public boolean onFrame(ServerLink from, Frame frame, int bytes) {
        if (frame instanceof Frame.End bye) {
            from.fail(bye.message());
        } else if (!(frame instanceof Frame.Welcome welcome)) {
            return false;
        } else if (host.uplink.needsServer()) {
            if (host.uplink.checkCluster(from, welcome)) {
                forgetLink();
                host.uplink.moveTo(from, welcome);
            }
        } else if (host.uplink.isOtherServerOfCluster(welcome)) {
            state = State.READY;
            server = welcome.server();
        } else {
            close();
        }
        return true;
    }

    @Override
    public void onFailed(ServerLink from, String cause) {
        if (host.uplink.foundWrongCluster()) {
            host.uplink.reportFailedDial(from, cause);
        } else if (state == State.OPENING && backoffTicks > Uplink.WELCOME_TICKS) {
            LOG.warn("This client cannot open a standby connection, and keeps trying. {}: {}", from.address(), cause);
        }
        close();
        host.uplink.dialIfNeeded();
    }
}
