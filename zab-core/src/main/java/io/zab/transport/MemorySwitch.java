package io.zab.transport;

import io.zab.PeerId;
import io.zab.concurrent.RelayedLogger;
import io.zab.message.Message;
import io.zab.transport.NetworkFaults.Pair;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Makes and breaks the links of an {@link InMemoryNetwork}, and delivers their messages. */
final class MemorySwitch {
    private static final Logger LOG = RelayedLogger.of(InMemoryNetwork.class);

    /** The delay before reconnecting a broken link, and the initial backoff after a refusal. */
    private static final long REDIAL_NANOS = Duration.ofMillis(20).toNanos();

    /** How long {@code close()} waits for a listener. */
    private static final long CLOSE_NANOS = Duration.ofSeconds(2).toNanos();

    private static final long REDIAL_NANOS_MAX = Duration.ofMillis(500).toNanos();

    private record Parties(MemoryEndpoint low, MemoryEndpoint high) {}

    private final Timeline timeline = new Timeline();
    private final Object lock;

    // All guarded by the lock. If several endpoints have the same id, the oldest is the peer. The others are refused as
    // second processes while it is open.
    private final SortedMap<PeerId, List<MemoryEndpoint>> endpoints = new TreeMap<>();
    private final Map<Pair, MemoryLink> links = new HashMap<>();
    private final NetworkFaults faults;
    private final Map<Pair, Long> refusalNanos = new HashMap<>();
    private long linkNumbers;

    MemorySwitch(Object lock, NetworkFaults faults) {
        this.lock = lock;
        this.faults = faults;
    }

    // ---- Called with the lock held, after a change of the faults

    void onCut(Pair pair) {
        MemoryLink link = links.get(pair);
        if (link != null) {
            breakLink(link, LinkLoss.RESET, "the network is cut", LinkLoss.RESET, "the network is cut");
        }
    }

    void onHealed() {
        links.values().forEach(link -> link.lanes().forEach(lane -> deliverHeldBack(link, lane)));
        for (PeerId low : endpoints.keySet()) {
            endpoints.tailMap(low).keySet().forEach(high -> connectSoon(low, high));
        }
    }

    void onHealed(PeerId sender, PeerId receiver) {
        MemoryLink link = links.get(Pair.of(sender, receiver));
        if (link == null) {
            connectSoon(sender, receiver);
        } else {
            deliverHeldBack(link, link.lowToHigh.from.peer.equals(sender) ? link.lowToHigh : link.highToLow);
        }
    }

    private void deliverHeldBack(MemoryLink link, MemoryLane lane) {
        // One task per message and one for the link-up event. A surplus task finds nothing due.
        for (int i = -1; i < lane.size(); i++) {
            timeline.soon(() -> deliver(link, lane));
        }
    }

    /**
     * Applies the new delay to pending links. No peer knows of such a link yet, so none could break it to escape a long
     * old delay.
     */
    void rescheduleHandshakes() {
        links.forEach((pair, link) -> {
            for (MemoryLane lane : link.lanes()) {
                if (lane.resetIfUnused()) {
                    timeline.at(lane.reserveArrivalTime(faults.delayNanos(pair)), () -> deliver(link, lane));
                }
            }
        });
    }

    // ---- Called by endpoints

    void open(MemoryEndpoint opened) {
        timeline.retain();
        synchronized (lock) {
            MemoryEndpoint holder = peerAt(opened.peer);
            // An observer that every voter refuses does not keep a listening peer from its id.
            boolean displaces = holder != null && opened.listens && !holder.listens && countLinks(holder) == 0;
            List<MemoryEndpoint> all = endpoints.computeIfAbsent(opened.peer, _ -> new ArrayList<>());
            all.add(displaces ? 0 : all.size(), opened);
            if (peerAt(opened.peer) == opened) {
                connectAll(opened);
            } else {
                opened.others.forEach(other -> refuseSecondProcess(opened, other));
            }
        }
    }

    void send(MemoryEndpoint from, PeerId to, long number, Message message) {
        synchronized (lock) {
            MemoryLink link = link(from, to, number);
            if (link == null) {
                return;
            }
            MemoryLane lane = link.outOf(from);
            long due = lane.reserveArrivalTime(faults.delayNanos(Pair.of(from.peer, to)));
            if (lane.add(message, due)) {
                timeline.at(due, () -> deliver(link, lane));
            } else {
                breakFrom(from, link, "the in-memory send queue to peer " + to + " is full");
            }
        }
    }

    /** A note is delayed like a message, and lost if the network holds messages back when it is due. */
    boolean sendNote(MemoryEndpoint from, PeerId to, long number, byte[] note) {
        synchronized (lock) {
            MemoryLink link = link(from, to, number);
            if (link != null) {
                MemoryLane lane = link.outOf(from);
                timeline.at(
                        Timeline.now() + faults.delayNanos(Pair.of(from.peer, to)),
                        () -> deliverNote(link, lane, note));
            }
            return link != null;
        }
    }

    void disconnect(MemoryEndpoint from, PeerId to, long number, String reason) {
        synchronized (lock) {
            MemoryLink link = link(from, to, number);
            if (link != null) {
                breakFrom(from, link, reason);
            }
        }
    }

    void close(MemoryEndpoint endpoint) {
        boolean first;
        synchronized (lock) {
            first = !endpoint.closing;
            if (first) {
                endpoint.closing = true;
                remove(endpoint);
            }
        }
        boolean byListener = timeline.isCurrent();
        if (first && byListener) {
            endpoint.finishClose();
        } else if (first) {
            timeline.soon(endpoint::finishClose);
        }
        long until = Timeline.now() + CLOSE_NANOS;
        if (!byListener && !endpoint.awaitCloseFinished(until)) {
            LOG.warn(
                    "Peer {}: close() gave up waiting for a listener call to return; {}",
                    endpoint.peer,
                    timeline.stackTrace());
        }
        if (first) {
            timeline.release(until);
        }
    }

    // ---- Links; called with the lock held

    private void remove(MemoryEndpoint endpoint) {
        boolean wasPeer = peerAt(endpoint.peer) == endpoint;
        endpoints.computeIfPresent(endpoint.peer, (_, all) -> {
            all.remove(endpoint);
            return all.isEmpty() ? null : all;
        });
        if (wasPeer) {
            closeLinks(endpoint);
        }
    }

    private void closeLinks(MemoryEndpoint endpoint) {
        for (MemoryLink link : List.copyOf(links.values())) {
            if (link.hasEnd(endpoint)) {
                String detail = "peer " + endpoint.peer + " closed its endpoint";
                boolean low = endpoint == link.lowToHigh.from;
                breakLink(
                        link,
                        low ? LinkLoss.CLOSING : LinkLoss.RESET,
                        detail,
                        low ? LinkLoss.RESET : LinkLoss.CLOSING,
                        detail);
            }
        }
        MemoryEndpoint next = peerAt(endpoint.peer);
        if (next != null) {
            connectAll(next);
        }
    }

    private @Nullable MemoryEndpoint peerAt(PeerId peer) {
        List<MemoryEndpoint> all = endpoints.get(peer);
        return all == null || all.isEmpty() ? null : all.getFirst();
    }

    private @Nullable MemoryLink link(MemoryEndpoint from, PeerId to, long number) {
        MemoryLink link = links.get(Pair.of(from.peer, to));
        return link != null && link.outOf(from).from == from && link.outOf(from).linkOfSender == number ? link : null;
    }

    private void breakFrom(MemoryEndpoint breaker, MemoryLink link, String reason) {
        String there = "peer " + breaker.peer + " broke the link: " + reason;
        if (breaker == link.lowToHigh.from) {
            breakLink(link, LinkLoss.BROKEN_HERE, reason, LinkLoss.RESET, there);
        } else {
            breakLink(link, LinkLoss.RESET, there, LinkLoss.BROKEN_HERE, reason);
        }
    }

    private void breakLink(MemoryLink link, LinkLoss atLow, String lowReason, LinkLoss atHigh, String highReason) {
        link.broken = true;
        Pair pair = Pair.of(link.lowToHigh.from.peer, link.lowToHigh.to.peer);
        links.remove(pair);
        reportDown(link.highToLow, atLow, lowReason);
        reportDown(link.lowToHigh, atHigh, highReason);
        timeline.at(Timeline.now() + REDIAL_NANOS, () -> connect(pair));
    }

    /** Reports the link as down to the receiver of {@code lane}, if it was reported as up. */
    private void reportDown(MemoryLane lane, LinkLoss loss, String detail) {
        if (!lane.upReported) {
            return;
        }
        Runnable report =
                () -> lane.to.notifyListener(to -> to.linkDown(lane.from.peer, lane.linkOfReceiver, loss, detail));
        if (lane.to.closing) {
            lane.to.closingCalls.add(report);
        } else {
            timeline.soon(report);
        }
    }

    private void connectAll(MemoryEndpoint endpoint) {
        Set<PeerId> others = new HashSet<>(endpoint.others);
        others.addAll(endpoints.keySet());
        others.forEach(other -> connectSoon(endpoint.peer, other));
    }

    private void connectSoon(PeerId a, PeerId b) {
        if (!a.equals(b)) {
            refusalNanos.remove(Pair.of(a, b));
            timeline.soon(() -> connect(Pair.of(a, b)));
        }
    }

    private long countLinks(MemoryEndpoint endpoint) {
        return links.values().stream().filter(link -> link.hasEnd(endpoint)).count();
    }

    private void refuseSecondProcess(MemoryEndpoint newcomer, PeerId other) {
        MemoryEndpoint refusing = peerAt(other);
        if (refusing != null) {
            String reason = "a second process with the id " + newcomer.peer + " is refused while the first one lives. "
                    + "Two peers must never share an id: correct id(...), or stop one of them";
            reportUnreachable(refusing, newcomer.peer, reason);
            reportUnreachable(newcomer, other, "peer " + other + " refused this peer: " + reason);
            reportIdInUse(newcomer);
        }
    }

    private void reportIdInUse(MemoryEndpoint refused) {
        if (!refused.listens) {
            timeline.soon(() -> refused.notifyListener(LinkListener::idInUse));
        }
    }

    private void reportUnreachable(@Nullable MemoryEndpoint endpoint, PeerId peer, String reason) {
        if (endpoint != null) {
            timeline.soon(() -> endpoint.notifyListener(to -> to.unreachable(peer, reason)));
        }
    }

    // ---- Timeline tasks; called without the lock

    private void deliver(MemoryLink link, MemoryLane lane) {
        boolean up;
        boolean heard;
        Message message;
        synchronized (lock) {
            if (link.broken || faults.holdsBack(lane.from.peer, lane.to.peer)) {
                return;
            }
            up = !lane.upReported;
            lane.upReported = true;
            message = up ? null : lane.take();
            heard = message != null
                    && lane.tryReportHeard(
                            link.helloOfReceiver(lane).heartbeat().toNanos());
        }
        if (up) {
            lane.to.notifyListener(to -> to.linkUp(lane.linkOfReceiver, link.helloOfSender(lane), link.level()));
        }
        if (heard) {
            lane.to.notifyListener(to -> to.heard(lane.from.peer, lane.linkOfReceiver));
        }
        if (message != null) {
            lane.to.notifyListener(to -> to.message(lane.from.peer, lane.linkOfReceiver, message));
        }
    }

    private void deliverNote(MemoryLink link, MemoryLane lane, byte[] note) {
        synchronized (lock) {
            if (link.broken || !lane.upReported || faults.holdsBack(lane.from.peer, lane.to.peer)) {
                return;
            }
        }
        lane.to.notifyListener(to -> to.note(lane.from.peer, lane.linkOfReceiver, note));
    }

    private void connect(Pair pair) {
        Parties parties;
        synchronized (lock) {
            parties = connectableParties(pair);
        }
        if (parties == null) {
            return;
        }
        // Get the hellos without the lock, because the node may take its own locks to build them.
        Hello helloOfLow = parties.low.hello.get();
        Hello helloOfHigh = parties.high.hello.get();
        int level = Math.min(parties.low.level, parties.high.level);
        String byLow = Hello.whyNotLinked(helloOfLow, helloOfHigh, level);
        String byHigh = Hello.whyNotLinked(helloOfHigh, helloOfLow, level);
        synchronized (lock) {
            if (!parties.equals(connectableParties(pair))) {
                return;
            }
            if (byLow == null && byHigh == null) {
                refusalNanos.remove(pair);
                link(
                        pair,
                        new MemoryLink(
                                parties.low, helloOfLow, ++linkNumbers, parties.high, helloOfHigh, ++linkNumbers));
            } else {
                reportRefusal(parties.low, parties.high, byLow);
                reportRefusal(parties.high, parties.low, byHigh);
                reportIfForeign(parties.low, helloOfLow, parties.high, helloOfHigh);
                reportIfForeign(parties.high, helloOfHigh, parties.low, helloOfLow);
                if (helloOfLow.collidesWith(helloOfHigh) || helloOfHigh.collidesWith(helloOfLow)) {
                    reportIdInUse(parties.low.listens ? parties.high : parties.low);
                }
                // Retry, because a hello can change, for example when the cluster identity becomes known.
                long wait =
                        refusalNanos.merge(pair, REDIAL_NANOS, (before, _) -> Math.min(REDIAL_NANOS_MAX, before * 2));
                timeline.at(Timeline.now() + wait, () -> connect(pair));
            }
        }
    }

    private void link(Pair pair, MemoryLink link) {
        links.put(pair, link);
        for (MemoryLane lane : link.lanes()) {
            timeline.at(lane.reserveArrivalTime(faults.delayNanos(pair)), () -> deliver(link, lane));
            for (MemoryEndpoint twin : endpoints.getOrDefault(lane.from.peer, List.of())) {
                if (twin != lane.from && !twin.listens && twin.dials(lane.to)) {
                    refuseSecondProcess(twin, lane.to.peer);
                }
            }
        }
        AddressExchange.onLink(link, links.values(), this::connectSoon);
    }

    private @Nullable Parties connectableParties(Pair pair) {
        MemoryEndpoint low = peerAt(pair.low());
        MemoryEndpoint high = peerAt(pair.high());
        if (low == null || high == null) {
            MemoryEndpoint open = low != null ? low : high;
            PeerId absent = low != null ? pair.high() : pair.low();
            refusalNanos.remove(pair);
            if (open != null && open.others.contains(absent)) {
                if (!faults.isCut(pair) && !faults.isSilent(pair)) {
                    timeline.soon(() -> open.notifyListener(to -> to.connectionRefused(absent)));
                }
                reportUnreachable(open, absent, "peer " + absent + " is not open in this in-memory network");
            }
            return null;
        }
        if (!low.dials(high) && !high.dials(low)) {
            return null;
        }
        if (faults.isCut(pair)) {
            reportUnreachable(high.listens ? low : null, pair.high(), "the network to peer " + pair.high() + " is cut");
            reportUnreachable(low.listens ? high : null, pair.low(), "the network to peer " + pair.low() + " is cut");
            return null;
        }
        return faults.isSilent(pair) || links.containsKey(pair) ? null : new Parties(low, high);
    }

    private void reportIfForeign(MemoryEndpoint endpoint, Hello own, MemoryEndpoint other, Hello theirs) {
        if (theirs.isForeignTo(own)) {
            timeline.soon(() ->
                    other.notifyListener(from -> endpoint.notifyListener(to -> to.foreignPeer(theirs, from.claim()))));
        } else if (!theirs.cluster().equals(own.cluster()) && endpoint.dials(other)) {
            timeline.soon(() -> other.notifyListener(
                    from -> endpoint.notifyListener(to -> to.otherCluster(other.peer, from.claim()))));
        }
    }

    private void reportRefusal(MemoryEndpoint refusing, MemoryEndpoint refused, @Nullable String reason) {
        if (reason != null) {
            timeline.soon(() -> refusing.notifyListener(to -> to.refused(refused.peer, reason)));
            reportUnreachable(refusing, refused.peer, "peer " + refused.peer + " is refused: " + reason);
            reportUnreachable(refused, refusing.peer, "peer " + refusing.peer + " refused this peer: " + reason);
        }
    }
}
