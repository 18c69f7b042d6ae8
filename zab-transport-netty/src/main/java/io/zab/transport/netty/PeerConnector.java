package io.zab.transport.netty;

import io.netty.util.concurrent.Future;
import io.zab.PeerAddress;
import io.zab.PeerId;
import io.zab.message.Message;
import io.zab.transport.Hello;
import io.zab.transport.LinkLoss;
import io.zab.transport.netty.codec.MalformedFrameException;
import io.zab.transport.netty.wire.Wire;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Manages the link to one other peer, and the attempts to establish it. Confined to the event loop.
 *
 * <p>Each side connects if it knows the other's address. These rules leave exactly one connection:
 *
 * <ul>
 *   <li>Of two concurrent handshakes, the one started by the higher id continues.
 *   <li>A hello means that its sender has no link. It therefore breaks an existing link to the same process, unless the
 *       hello is older than that link.
 *   <li>A hello from a different process breaks the link only if the old process no longer responds. Otherwise the new
 *       process is refused.
 *   <li>A listening peer takes its id over from a dial-only peer at once.
 * </ul>
 */
final class PeerConnector {
    /** A link that lasted this long was stable, so losing it resets the backoff. */
    private static final long STABLE_LINK_NANOS = TimeUnit.SECONDS.toNanos(5);

    final PeerId peer;
    final PeerAddresses addresses;
    private final NettyEndpoint endpoint;
    private final Backoff backoff;
    private @Nullable Link link;
    private @Nullable OutboundHandshake outbound;
    private @Nullable InboundHandshake inbound;
    private @Nullable Future<?> redial;

    PeerConnector(NettyEndpoint endpoint, PeerId peer, @Nullable PeerAddress configured, Backoff backoff) {
        this.endpoint = endpoint;
        this.peer = peer;
        this.addresses = new PeerAddresses(configured);
        this.backoff = backoff;
    }

    /** Returns the hello of the process that is linked or about to be, or null. */
    @Nullable
    Hello connected() {
        if (link != null) {
            return link.theirs;
        }
        return inbound == null ? null : inbound.theirs();
    }

    /** Returns whether this id belongs to a listening peer: its address is known, or it is connected. */
    boolean isListening() {
        Hello connected = connected();
        return addresses.isKnown() || (connected != null && connected.listens());
    }

    /** Returns whether there is neither a connection nor an address to make one. */
    boolean isUnused() {
        return link == null && inbound == null && outbound == null && !addresses.isKnown();
    }

    // ---- Outbound connections

    void dial() {
        redial = null;
        if (link == null && inbound == null && outbound == null && !endpoint.isClosed()) {
            PeerAddresses.Attempt next = addresses.next();
            if (next == null) {
                endpoint.releaseLater(this);
            } else {
                outbound = new OutboundHandshake(endpoint, this, next.address(), next.round());
                outbound.start();
            }
        }
    }

    /** Skips the backoff, because a new address is known. */
    void dialNow() {
        if (redial != null) {
            redial.cancel(false);
        }
        dial();
    }

    private void dialLater() {
        if (!addresses.isKnown()) {
            endpoint.releaseLater(this);
        } else if (redial == null && !endpoint.isClosed()) {
            redial = endpoint.schedule(this::dial, backoff.next(), TimeUnit.MILLISECONDS);
        }
    }

    void onOutboundEnded(OutboundHandshake ended) {
        if (outbound == ended) {
            outbound = null;
            dialLater();
        }
    }

    // ---- Inbound connections

    /** Handles an inbound hello that passed validation. */
    void onInbound(InboundHandshake caller) {
        Link old = link;
        if (old == null) {
            decide(caller);
        } else if (old.theirs.opening().boot().equals(caller.theirs().opening().boot())) {
            if (caller.helloNumber() <= old.helloNumber) {
                caller.refuse(Wire.Refusal.Kind.CROSSED, "this hello is older than the link");
            } else {
                old.breakAs(LinkLoss.RESET, "peer " + peer + " has lost the link and is reconnecting");
                decide(caller);
            }
        } else if (!old.theirs.listens() && caller.theirs().listens()) {
            old.breakAs(LinkLoss.REPLACED, "a listening peer has the id " + peer);
            decide(caller);
        } else {
            old.ping(timeoutNanos(), alive -> {
                if (caller.isEnded()) {
                    // The new process gave up. Leave the old link to the idle check.
                    return;
                }
                if (alive) {
                    caller.refuse(Wire.Refusal.Kind.SECOND_PROCESS, secondProcessReason(old, caller));
                } else {
                    old.breakAs(LinkLoss.REPLACED, "a new process of peer " + peer + " has replaced the old one");
                    // The old link may have gone down earlier, and another may have come up since.
                    if (link == null && (caller.theirs().listens() || !isListening())) {
                        decide(caller);
                    } else {
                        caller.refuse(Wire.Refusal.Kind.CROSSED, "another link was established first");
                    }
                }
            });
        }
    }

    /** Returns the ping timeout: the follower timeout, capped so that the new process's handshake does not expire. */
    private long timeoutNanos() {
        return Math.min(
                endpoint.hello().followerTimeout().toNanos(),
                TimeUnit.MILLISECONDS.toNanos(endpoint.connectMillis()) / 2);
    }

    private String secondProcessReason(Link old, InboundHandshake caller) {
        return "process " + old.theirs.opening().boot() + " with the id " + peer + " is alive and linked; process "
                + caller.theirs().opening().boot()
                + " is a second one. Two peers must never share an id: correct id(...), or stop one of them";
    }

    private void decide(InboundHandshake caller) {
        OutboundHandshake own = outbound;
        if (own != null) {
            if (own.hasSentHello() && endpoint.self().compareTo(peer) > 0) {
                caller.refuse(
                        Wire.Refusal.Kind.CROSSED, "both sides connected; the connection from the higher id is kept");
                return;
            }
            outbound = null;
            own.abandon();
        }
        InboundHandshake earlier = inbound;
        if (earlier != null && earlier != caller) {
            boolean late = earlier.theirs()
                            .opening()
                            .boot()
                            .equals(caller.theirs().opening().boot())
                    && caller.helloNumber() < earlier.helloNumber();
            if (late) {
                caller.refuse(Wire.Refusal.Kind.CROSSED, "this hello is older than another");
                return;
            }
            inbound = null;
            earlier.abandon();
        }
        inbound = caller;
        caller.accept();
    }

    void onInboundEnded(InboundHandshake ended) {
        if (inbound == ended) {
            inbound = null;
            if (link == null && outbound == null) {
                dialLater();
            }
        }
    }

    // ---- The link

    void linkUp(Link up) {
        if (redial != null) {
            redial.cancel(false);
            redial = null;
        }
        addresses.onLinkUp(outbound == null ? null : outbound.address());
        // Its connection has become the link or is no longer needed.
        outbound = null;
        link = up;
    }

    @Nullable
    Link link() {
        return link;
    }

    void heard(Link from) {
        endpoint.listener().heard(peer, from.number);
    }

    void messages(Link from, List<Message> messages) {
        endpoint.listener().messages(peer, from.number, messages);
    }

    void announced(Link from, Wire.Addresses frame) throws MalformedFrameException {
        endpoint.addressBook().onAnnouncement(from, frame);
    }

    void linkDown(Link down, LinkLoss loss, String reason) {
        backoff.onLinkDown(System.nanoTime() - down.upSinceNanos >= STABLE_LINK_NANOS);
        if (link == down) {
            link = null;
        }
        dialLater();
        endpoint.linkDown(down, loss, reason);
    }

    /** Called when the endpoint closes. */
    void close() {
        if (redial != null) {
            redial.cancel(false);
        }
        if (outbound != null) {
            outbound.abandon();
        }
        if (inbound != null) {
            inbound.abandon();
        }
        if (link != null) {
            link.breakAs(LinkLoss.CLOSING, "peer " + endpoint.self() + " is closing");
        }
    }
}
