package io.zab.recipes.internal.remote;

import io.zab.recipes.internal.format.Frame;
import io.zab.recipes.internal.format.Link;
import java.util.ArrayList;
import java.util.List;

/** The race for a server: opens links while the client needs one, and gives the first that is welcomed to {@link Uplink}. */
final class Dials implements ServerLink.Owner {
    static final int LINKS_MAX = 10;

    /**
     * So many of the oldest links are not closed for newer ones. All handshakes may be slow, and a balancer may have sent
     * several in a row to a frozen server.
     */
    private static final int LINKS_KEPT = 6;

    private static final int SLOW_DIAL_TICKS = 4;

    private final RemoteHost host;
    private final Link.Dialer dialer;
    private final List<ServerLink> links = new ArrayList<>();
    private long dialTick = -SLOW_DIAL_TICKS;

    Dials(RemoteHost host, Link.Dialer dialer) {
        this.host = host;
        this.dialer = dialer;
    }

    void tick() {
        if (!links.isEmpty() && links.getFirst().ticksSinceAsked() >= Uplink.WELCOME_TICKS) {
            links.getFirst().fail("it did not answer");
        }
    }

    void dialIfDue(long unservedTicks, boolean wasAttached) {
        long ticks = host.uplink.ticks();
        // Haste pays only in the first round of an outage, or to skip a dead address at the start.
        boolean hurry = unservedTicks <= Uplink.ROUND_TICKS && (wasAttached || links.isEmpty());
        if (ticks - dialTick >= (hurry ? 1 : SLOW_DIAL_TICKS) && links.stream().noneMatch(ServerLink::awaitsProcess)) {
            dialTick = ticks;
            dial(hurry);
            // Among many clients, a balancer sends a few to a frozen server time after time.
            if (hurry && links.size() > 3 && unservedTicks >= 2 * Uplink.SILENCE_TICKS) {
                dial(true);
            }
        }
    }

    /** Only a hurried dial closes a link. Slow ones leave each link its time, because all handshakes may be slow. */
    private void dial(boolean hurry) {
        if (hurry && links.size() >= LINKS_MAX) {
            links.remove(LINKS_KEPT).close();
        }
        links.add(new ServerLink(host, dialer, this, false));
    }

    void closeAll() {
        links.forEach(ServerLink::close);
        links.clear();
    }

    @Override
    public boolean onFrame(ServerLink link, Frame frame, int bytes) {
        if (frame instanceof Frame.End bye) {
            host.uplink.onBye(link, bye);
        } else if (!(frame instanceof Frame.Welcome welcome)) {
            return false;
        } else if (host.uplink.checkCluster(link, welcome)) {
            links.remove(link);
            host.uplink.moveTo(link, welcome);
        }
        return true;
    }

    @Override
    public void onFailed(ServerLink link, String cause) {
        host.uplink.reportFailedDial(link, cause);
        links.remove(link);
        link.close();
        host.uplink.dialIfNeeded();
    }
}
