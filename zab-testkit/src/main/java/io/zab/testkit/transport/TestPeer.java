package io.zab.testkit.transport;

import io.zab.PeerAddress;
import io.zab.PeerId;
import io.zab.message.Message;
import io.zab.transport.Endpoint;
import io.zab.transport.Hello;
import io.zab.transport.LinkListener;
import io.zab.transport.LinkLoss;
import io.zab.transport.Transport;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * An endpoint whose listener records every call and checks the listener contract.
 *
 * <p>It detects concurrent calls for one link, a message on a link that is not up, a reused link number, two links to
 * one peer, and a call after {@code close()} has returned. Methods that wait fail after 20 s.
 */
public final class TestPeer implements LinkListener, AutoCloseable {
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(20);

    private final List<LinkEvent> events = new ArrayList<>();
    private final List<String> violations = new ArrayList<>();
    private final Map<Integer, Long> up = new HashMap<>();
    private final Map<Long, Integer> levels = new HashMap<>();
    private final Set<Long> numbers = new HashSet<>();
    private final Set<Long> busy = new HashSet<>();
    private final Endpoint endpoint;
    private volatile Hello hello;
    private volatile @Nullable Consumer<LinkEvent> reaction;
    private boolean closed;
    private int seen;
    private int idInUseCalls;

    /** Opens an endpoint. */
    public TestPeer(Transport transport, Hello hello, SortedMap<PeerId, PeerAddress> addresses) {
        this.hello = hello;
        this.endpoint = transport.open(() -> this.hello, addresses, this);
    }

    /** Opens an endpoint at a feature level. */
    public TestPeer(Transport transport, Hello hello, SortedMap<PeerId, PeerAddress> addresses, int level) {
        this.hello = hello;
        this.endpoint = transport.open(() -> this.hello, addresses, this, level);
    }

    /** Sets the hello for future handshakes. */
    public void hello(Hello changed) {
        hello = changed;
    }

    /** Returns this peer's current hello. */
    public Hello hello() {
        return hello;
    }

    /** Returns the endpoint under test. */
    public Endpoint endpoint() {
        return endpoint;
    }

    /** Runs {@code what} in each call to the listener, on the transport's thread. */
    public void onEvent(Consumer<LinkEvent> what) {
        reaction = what;
    }

    /** Sends a message over the current link, waiting until one is up. */
    public void send(int to, Message message) {
        endpoint.send(PeerId.of(to), link(to), message);
    }

    /** Returns the number of the link to {@code peer}, waiting until one is up. */
    public synchronized long link(int peer) {
        await("a link to peer " + peer, () -> up.containsKey(peer));
        return up.getOrDefault(peer, 0L);
    }

    /** Returns the feature level of the link to {@code peer}, waiting until one is up. */
    public synchronized int level(int peer) {
        return levels.getOrDefault(link(peer), 1);
    }

    /** Returns how often the transport has called {@link #idInUse}. */
    public synchronized int idInUseCalls() {
        return idInUseCalls;
    }

    /** Waits until the transport has called {@link #idInUse}. */
    public synchronized void awaitIdInUse() {
        await("idInUse()", () -> idInUseCalls > 0);
    }

    /** Returns whether a link to {@code peer} is currently up. */
    public synchronized boolean linked(int peer) {
        return up.containsKey(peer);
    }

    /** Waits for the next unconsumed event of the given kind and returns it, consuming all events before it. */
    public synchronized <E extends LinkEvent> E next(Class<E> kind) {
        return next(kind, _ -> true);
    }

    /** Like {@link #next(Class)}, but also skips events that do not satisfy {@code fits}. */
    public synchronized <E extends LinkEvent> E next(Class<E> kind, Predicate<E> fits) {
        int[] found = {-1};
        await(kind.getSimpleName(), () -> {
            for (; seen < events.size(); seen++) {
                LinkEvent event = events.get(seen);
                if (kind.isInstance(event) && fits.test(kind.cast(event))) {
                    found[0] = seen++;
                    return true;
                }
            }
            return false;
        });
        return kind.cast(events.get(found[0]));
    }

    /** Returns all events of the given kind so far. */
    public synchronized <E extends LinkEvent> List<E> all(Class<E> kind) {
        return events.stream().filter(kind::isInstance).map(kind::cast).toList();
    }

    /** Waits for at least {@code count} events of the given kind, and returns all of that kind. */
    public synchronized <E extends LinkEvent> List<E> atLeast(int count, Class<E> kind) {
        await(count + " times " + kind.getSimpleName(), () -> all(kind).size() >= count);
        return all(kind);
    }

    /** Throws an {@link AssertionError} if the transport has violated the listener contract. */
    public synchronized void check() {
        if (!violations.isEmpty()) {
            throw new AssertionError(
                    "Peer " + hello.peer() + " saw violations of the listener contract: " + violations);
        }
    }

    @Override
    public void close() {
        endpoint.close();
        synchronized (this) {
            closed = true;
        }
        check();
    }

    private interface Condition {
        boolean holds();
    }

    private synchronized void await(String what, Condition condition) {
        long deadline = System.nanoTime() + TIMEOUT_NANOS;
        while (!condition.holds()) {
            long left = deadline - System.nanoTime();
            if (left <= 0) {
                throw new AssertionError("Peer " + hello.peer() + " timed out waiting for " + what + "; last events: "
                        + events.subList(Math.max(0, events.size() - 20), events.size()));
            }
            try {
                TimeUnit.NANOSECONDS.timedWait(this, left);
            } catch (InterruptedException e) {
                throw new AssertionError("interrupted while waiting for " + what, e);
            }
        }
    }

    // ---- The listener

    @Override
    public void linkUp(long link, Hello theirs, int level) {
        synchronized (this) {
            levels.put(link, level);
        }
        linkUp(link, theirs);
    }

    @Override
    public void linkUp(long link, Hello theirs) {
        int peer = theirs.peer().value();
        enter(link);
        synchronized (this) {
            if (link == 0 || !numbers.add(link)) {
                violations.add("link number " + link + " to peer " + peer + ", which is 0 or was used before");
            }
            Long other = up.put(peer, link);
            if (other != null) {
                violations.add("link " + link + " to peer " + peer + " came up while link " + other + " was still up");
            }
        }
        leave(link, new LinkEvent.Up(peer, link, theirs));
    }

    @Override
    public void message(PeerId from, long link, Message message) {
        enter(link);
        mustBeUp(from, link, message.getClass().getSimpleName());
        leave(link, new LinkEvent.Received(from.value(), link, message));
    }

    @Override
    public boolean acceptsTimedPings() {
        return true;
    }

    @Override
    public void heard(PeerId from, long link) {
        enter(link);
        mustBeUp(from, link, "heard()");
        leave(link, new LinkEvent.Heard(from.value(), link));
    }

    @Override
    public void linkDown(PeerId peer, long link, LinkLoss loss, String detail) {
        enter(link);
        mustBeUp(peer, link, "linkDown()");
        synchronized (this) {
            up.remove(peer.value());
        }
        leave(link, new LinkEvent.Down(peer.value(), link, loss, detail));
    }

    @Override
    public void unreachable(@Nullable PeerId peer, String reason) {
        leave(0, new LinkEvent.Unreachable(peer == null ? 0 : peer.value(), reason));
    }

    @Override
    public synchronized void idInUse() {
        idInUseCalls++;
        notifyAll();
    }

    private synchronized void mustBeUp(PeerId peer, long link, String what) {
        if (up.getOrDefault(peer.value(), 0L) != link) {
            violations.add(what + " over link " + link + " to peer " + peer + ", while "
                    + (up.containsKey(peer.value()) ? "link " + up.get(peer.value()) : "none") + " is up");
        }
    }

    private synchronized void enter(long link) {
        if (!busy.add(link)) {
            violations.add("concurrent calls for link " + link);
        }
    }

    private void leave(long link, LinkEvent event) {
        synchronized (this) {
            if (closed) {
                violations.add(event + " after close() had returned");
            }
            busy.remove(link);
            events.add(event);
            notifyAll();
        }
        Consumer<LinkEvent> react = reaction;
        if (react != null) {
            react.accept(event);
        }
    }
}
