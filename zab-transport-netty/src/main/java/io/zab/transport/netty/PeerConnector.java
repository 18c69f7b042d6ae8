package io.zab.transport.netty;

import io.netty.util.concurrent.Future;
import io.zab.PeerAddress;
import io.zab.PeerId;
import io.zab.message.Message;
import io.zab.transport.Hello;
import io.zab.transport.LinkLoss;
import io.zab.transport.netty.codec.HelloCodec;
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
 *   <li>A hello means that its sender has no link. It therefore replaces an existing link to the same process, unless
 *       the hello is older than that link. The old link lasts until the sender has checked which peer it reached.
 *   <li>A hello from a different process replaces the link only if the old process no longer responds, or has a lower
 *       {@link ProcessRank}. Otherwise the new process is refused.
 *   <li>A listening peer takes its id over from a dial-only peer at once.
 * </ul>
 *
 * <p>A failed attempt is followed at once by one at the peer's {@linkplain AddressHints hint}, if that leads elsewhere.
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
    private boolean hintIsNext;

    /** Whether the link is going down for a new one. Its pings then fail, although the id is not free. */
    private boolean replacing;

    /** Whether every known address has refused, and the report of that waits for the attempt at the hint. */
    private boolean refusalDeferred;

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

    /** Returns whether this id belongs to a listening peer: one that is connected, or may be reached. */
    boolean isListening() {
        Hello connected = connected();
        return addresses.mayListen() || (connected != null && connected.listens());
    }

    /** Returns whether there is neither a connection nor an address to make one. */
    boolean isUnused() {
        return link == null && inbound == null && outbound == null && !addresses.isKnown();
    }

    // ---- Outbound connections

    void dial() {
        redial = null;
        if (link == null && inbound == null && outbound == null && !endpoint.isClosed()) {
            outbound = nextAttempt();
            if (outbound == null) {
                endpoint.releaseLater(this);
            } else {
                outbound.start();
            }
        }
    }

    private @Nullable OutboundHandshake nextAttempt() {
        PeerAddress hint = hintIsNext ? hint() : null;
        hintIsNext = false;
        if (hint != null) {
            return OutboundHandshake.toHint(endpoint, this, hint);
        }
        refusalDeferred = false;
        PeerAddresses.Attempt next = addresses.next();
        return next == null ? null : OutboundHandshake.to(endpoint, this, next.address(), next.round());
    }

    /** Returns the hint, or null if there is none or the ordinary attempts cover it. */
    private @Nullable PeerAddress hint() {
        PeerAddress hint = endpoint.addressHints().of(peer);
        return hint == null || !addresses.isKnown() || addresses.contains(hint) ? null : hint;
    }

    /** Returns the hint if {@code attempt} went elsewhere, or null. */
    private @Nullable PeerAddress untriedHint(OutboundHandshake attempt) {
        PeerAddress hint = hint();
        return hint == null || attempt.wentTo(hint) ? null : hint;
    }

    /** Tries a new hint without waiting for the backoff, or for the timeout at an address that no host has any more. */
    void onNewHint() {
        if (link != null || hint() == null) {
            return;
        }
        if (outbound == null) {
            hintIsNext = true;
            dialNow();
        } else {
            outbound.hurry();
        }
    }

    /** Skips the backoff, because a new address is known. */
    void dialNow() {
        if (redial != null) {
            redial.cancel(false);
        }
        dial();
    }

    /** Slows down the attempts, because the peer's shared port has no node of this cluster. */
    void onClusterNotOpen() {
        backoff.onClusterNotOpen();
    }

    private void dialLater() {
        dialLater(0);
    }

    /** Schedules the next attempt after the backoff, of which {@code spentMillis} have passed already. */
    private void dialLater(long spentMillis) {
        if (!addresses.isKnown()) {
            endpoint.releaseLater(this);
        } else if (redial == null && !endpoint.isClosed()) {
            redial = endpoint.schedule(this::dial, Math.max(0, backoff.next() - spentMillis), TimeUnit.MILLISECONDS);
        }
    }

    void onOutboundEnded(OutboundHandshake ended) {
        if (outbound != ended) {
            return;
        }
        outbound = null;
        if (ended.isToHint() && ended.hasConnected()) {
            endpoint.addressHints().discard(peer);
        }
        hintIsNext = untriedHint(ended) != null;
        if (hintIsNext) {
            endpoint.execute(this::dialNow);
        } else {
            // A useless hint must not make the ordinary attempts rarer.
            dialLater(ended.isToHint() ? ended.elapsedMillis() : 0);
        }
        if (refusalDeferred && ended.isToHint() && !ended.hasConnected()) {
            refusalDeferred = false;
            endpoint.connectionRefused(peer);
        }
    }

    /** Reports that the peer's process has ended, unless it may listen at another address. */
    void onRefused(OutboundHandshake ended) {
        if (!ended.isToHint() && addresses.onRefused(ended.address())) {
            refusalDeferred = hintIsNext;
            if (!refusalDeferred) {
                endpoint.connectionRefused(peer);
            }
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
                if (alive && caller.rank().compareTo(old.rank) > 0) {
                    decide(caller);
                } else if (alive) {
                    caller.refuse(Wire.Refusal.Kind.SECOND_PROCESS, secondProcessReason(old.theirs, caller.theirs()));
                } else if (link == old && caller.rank() == ProcessRank.EMPTY && old.rank != ProcessRank.EMPTY) {
                    // A short pause must not give a member's id to an empty process. The idle check ends a dead link.
                    caller.refuse(Wire.Refusal.Kind.CROSSED, "the linked process may only be paused");
                } else {
                    old.breakAs(LinkLoss.REPLACED, "a new process of peer " + peer + " has replaced the old one");
                    // The old link may have gone down earlier, and another may have come up since.
                    if (link == null && !replacing && (caller.theirs().listens() || !isListening())) {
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

    private String secondProcessReason(Hello kept, Hello second) {
        return "process " + kept.opening().boot() + " with the id " + peer + " is alive and linked; process "
                + second.opening().boot()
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
        Link old = link;
        replacing = true;
        if (old != null
                && old.theirs.opening().boot().equals(up.theirs.opening().boot())) {
            old.breakAs(LinkLoss.RESET, "peer " + peer + " has lost the link and is reconnecting");
        } else if (old != null) {
            old.breakAs(LinkLoss.REPLACED, secondProcessReason(up.theirs, old.theirs));
        }
        replacing = false;
        if (redial != null) {
            redial.cancel(false);
            redial = null;
        }
        addresses.onLinkUp(outbound == null ? null : outbound.address());
        hintIsNext = outbound != null && outbound.isToHint();
        refusalDeferred = false;
        // Its connection has become the link or is no longer needed.
        outbound = null;
        link = up;
    }

    @Nullable
    Link link() {
        return link;
    }

    Wire.Frame pong() {
        return HelloCodec.pong(endpoint.listener().claim());
    }

    void heard(Link from) {
        endpoint.listener().heard(peer, from.number);
    }

    void messages(Link from, List<Message> messages) {
        endpoint.listener().messages(peer, from.number, messages);
    }

    void note(Link from, byte[] note) {
        endpoint.listener().note(peer, from.number, note);
    }

    void announced(Link from, Wire.Addresses frame) throws MalformedFrameException {
        endpoint.addressBook().onAnnouncement(from, frame);
    }

    void hinted(Link from, Wire.Addresses hints) throws MalformedFrameException {
        endpoint.addressHints().onHints(from, hints);
        // The hints may complete an announcement that lacks the sender's own address.
        endpoint.addressBook().refreshLater();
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
