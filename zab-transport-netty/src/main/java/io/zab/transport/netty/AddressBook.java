package io.zab.transport.netty;

import io.netty.util.concurrent.Future;
import io.zab.PeerAddress;
import io.zab.PeerId;
import io.zab.concurrent.RelayedLogger;
import io.zab.transport.netty.codec.AddressCodec;
import io.zab.transport.netty.codec.MalformedFrameException;
import io.zab.transport.netty.wire.Wire;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Exchanges the addresses of listening peers over level 2 links. Confined to the event loop.
 *
 * <p>A listening peer announces its own address, and those that its linked peers announce for themselves. Nothing is
 * passed on further, so the address of a stopped peer cannot circulate. Dial-only peers announce nothing. For
 * a linked peer without a usable address of its own, such as 0.0.0.0, it announces the address that it knows.
 */
final class AddressBook {
    private static final Logger LOG = RelayedLogger.of(NettyTransport.class);

    /** The most learned addresses. */
    static final int LEARNED_MAX = 64;

    /** An address is forgotten after this many checks in a row have found it unused. */
    private static final int UNUSED_CHECKS = 10;

    /** A lost link may start an election, so the frames that withdraw its address wait until that has usually ended. */
    static final long WITHDRAWAL_DELAY_MILLIS = 500;

    private final NettyEndpoint endpoint;
    private final @Nullable PeerAddress own;
    private final long checkMillis;

    /** The level 2 links, each with the last frame that it sent. */
    private final Map<Link, Wire.@Nullable Frame> sent = new HashMap<>();

    /** The last announcement that each link received. */
    private final Map<Link, SortedMap<PeerId, PeerAddress>> received = new LinkedHashMap<>();

    /** The peers with a learned address, each with the number of checks that found it unused. */
    private final Map<PeerId, Integer> learned = new HashMap<>();

    /** The addresses of the peers in {@link #learned}, for other threads. */
    private final Map<PeerId, PeerAddress> published = new ConcurrentHashMap<>();

    private @Nullable Future<?> check;
    private @Nullable Future<?> withdrawal;
    private boolean refreshDue;

    /**
     * Creates an empty book.
     *
     * @param own this peer's address, or null if it is dial-only
     * @param forgetMillis how long to keep an address at which no link comes up
     */
    AddressBook(NettyEndpoint endpoint, @Nullable PeerAddress own, long forgetMillis) {
        this.endpoint = endpoint;
        this.own = own;
        this.checkMillis = forgetMillis / UNUSED_CHECKS;
    }

    /** Returns a peer's learned address, or null. Any thread. */
    @Nullable
    PeerAddress learnedAddress(PeerId peer) {
        return published.get(peer);
    }

    void onLinkUp(Link link) {
        if (!link.theirs.listens() && learned.containsKey(link.connector.peer)) {
            forget(link.connector.peer); // A former voter has returned as an observer.
        }
        sent.put(link, null);
        refreshLater();
    }

    void onLinkDown(Link link) {
        sent.remove(link);
        if (received.remove(link) != null && !endpoint.isClosed() && (withdrawal == null || withdrawal.isDone())) {
            withdrawal = endpoint.schedule(this::refreshLater, WITHDRAWAL_DELAY_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    void onAnnouncement(Link link, Wire.Addresses frame) throws MalformedFrameException {
        if (!sent.containsKey(link) || !link.theirs.listens()) {
            throw new MalformedFrameException("Only a listening peer at level 2 may announce addresses");
        }
        SortedMap<PeerId, PeerAddress> addresses = AddressCodec.decode(frame);
        addresses.remove(endpoint.self());
        addresses.values().removeIf(address -> !link.canReach(address));
        received.put(link, addresses);
        refreshLater();
    }

    /** Refreshes in a task of its own, because sending can break a link, which calls this book again. */
    void refreshLater() {
        if (!refreshDue) {
            refreshDue = true;
            endpoint.execute(this::refresh);
        }
    }

    private void refresh() {
        refreshDue = false;
        if (endpoint.isClosed()) {
            return;
        }
        Map<PeerId, PeerAddress> announced = announced();
        announced.values().forEach(address -> learn(address, announced));
        if (own != null) {
            List<PeerAddress> addresses = new ArrayList<>(AddressCodec.isAnnounceable(own) ? List.of(own) : List.of());
            addresses.addAll(firstHand());
            Wire.Frame frame = AddressCodec.encode(addresses);
            for (Link link : List.copyOf(sent.keySet())) {
                if (sent.containsKey(link) && !frame.equals(sent.put(link, frame))) {
                    link.announce(frame);
                }
            }
        }
    }

    /** Returns the addresses that linked peers announce for themselves, or a substitute for each. */
    private List<PeerAddress> firstHand() {
        List<PeerAddress> addresses = new ArrayList<>();
        received.forEach((link, all) -> {
            PeerAddress announced = all.get(link.connector.peer);
            PeerAddress address = announced == null ? substitute(link) : announced;
            if (address != null) {
                addresses.add(address);
            }
        });
        return addresses;
    }

    /** Prefers the configured address to a connection's source, which may be a NAT that forwards nothing. */
    private @Nullable PeerAddress substitute(Link link) {
        PeerAddress configured = link.connector.addresses.configured();
        boolean usable = configured != null && AddressCodec.isAnnounceable(configured) && link.canReach(configured);
        return usable ? configured : endpoint.addressHints().observed(link);
    }

    /** Returns all current announcements. A peer's own takes precedence, and then that of the newest link. */
    private Map<PeerId, PeerAddress> announced() {
        Map<PeerId, PeerAddress> addresses = new HashMap<>();
        received.values().forEach(addresses::putAll);
        firstHand().forEach(address -> addresses.put(address.peer(), address));
        return addresses;
    }

    private void learn(PeerAddress address, Map<PeerId, PeerAddress> announced) {
        PeerId peer = address.peer();
        PeerConnector known = endpoint.connectors().get(peer);
        boolean configured = known != null && known.addresses.isConfigured(address);
        if (!configured && !learned.containsKey(peer) && !makeRoom(announced)) {
            return;
        }
        PeerConnector connector = endpoint.connectors().getOrAdd(peer);
        boolean changed = connector.addresses.learn(address);
        if (configured) {
            learned.remove(peer);
            published.remove(peer);
        } else {
            learned.put(peer, 0);
            published.put(peer, address);
            checkLater();
        }
        if (changed) {
            LOG.info("{}: learned that peer {} listens at {}", endpoint.label(), peer, address.hostAndPort());
            connector.dialNow();
        }
    }

    /** At the limit, forgets the address that has been unused the longest. Returns whether there is capacity. */
    private boolean makeRoom(Map<PeerId, PeerAddress> announced) {
        if (learned.size() < LEARNED_MAX) {
            return true;
        }
        Map<PeerId, Integer> unused = new HashMap<>(learned);
        unused.keySet().removeAll(announced.keySet());
        if (unused.isEmpty()) {
            return false;
        }
        forget(Collections.max(unused.entrySet(), Map.Entry.comparingByValue()).getKey());
        return true;
    }

    private void checkLater() {
        if (check == null && !learned.isEmpty()) {
            check = endpoint.schedule(this::forgetUnused, checkMillis, TimeUnit.MILLISECONDS);
        }
    }

    /** Without any link the fault may be this peer's own, so it keeps every address. */
    private void forgetUnused() {
        check = null;
        Map<PeerId, PeerAddress> announced = announced();
        boolean connected = endpoint.connectors().all().stream()
                .map(PeerConnector::link)
                .anyMatch(link -> link != null && link.theirs.listens());
        learned.replaceAll(
                (peer, checks) -> connected && !announced.containsKey(peer) && !isLinked(peer) ? checks + 1 : 0);
        Map.copyOf(learned).forEach((peer, checks) -> {
            if (checks > UNUSED_CHECKS) {
                forget(peer);
            }
        });
        checkLater();
    }

    private boolean isLinked(PeerId peer) {
        PeerConnector connector = endpoint.connectors().get(peer);
        return connector != null && connector.link() != null;
    }

    private void forget(PeerId peer) {
        learned.remove(peer);
        published.remove(peer);
        PeerConnector connector = endpoint.connectors().getOrAdd(peer);
        connector.addresses.forgetLearned();
        endpoint.releaseLater(connector);
        LOG.info("{}: forgot the learned address of peer {}, which is unreachable", endpoint.label(), peer);
    }

    void close() {
        if (check != null) {
            check.cancel(false);
        }
        if (withdrawal != null) {
            withdrawal.cancel(false);
        }
    }
}
