package io.zab.testkit.internal.sim;

import io.zab.PeerId;
import io.zab.message.Message;
import io.zab.testkit.internal.model.Sender;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * Simulates the transport: one connection per pair of peers, with two FIFO lanes. Messages are lost only when a
 * connection breaks; a blocked link delays them. The two ends see connection changes at different times. Messages in
 * flight on a broken connection may still arrive, even after a new connection has replaced it.
 */
final class SimNetwork {
    private static final int HEADER_BYTES = 40;

    private final SimCluster simulation;
    private final Options options;
    private final SplittableRandom random;
    private final Pair[][] pairs;
    private long delaySpikeUntil;
    /** Whether 1% of messages take up to 32 times as long and delay those behind them. */
    private boolean stragglers;

    SimNetwork(SimCluster simulation, Options options) {
        this.simulation = simulation;
        this.options = options;
        this.random = Randoms.of(options.timingSeed(), "network");
        this.stragglers = options.stragglers;
        this.pairs = new Pair[options.peers + 1][options.peers + 1];
        for (int a = 1; a <= options.peers; a++) {
            for (int b = a + 1; b <= options.peers; b++) {
                pairs[a][b] = new Pair(a, b);
                pairs[b][a] = pairs[a][b];
            }
        }
    }

    /** Starts connecting all pairs. */
    void start() {
        for (int a = 1; a <= options.peers; a++) {
            for (int b = a + 1; b <= options.peers; b++) {
                pairs[a][b].dialLater();
            }
        }
    }

    private long delay() {
        long usual =
                options.netNanos + (long) (-Math.log(1 - random.nextDouble() * 0.999) * options.netJitterNanos / 4);
        long spike = simulation.now() < delaySpikeUntil ? 20 : 1;
        long straggler = stragglers && random.nextInt(100) == 0 ? 1L << random.nextInt(6) : 1;
        return Math.max(spike, straggler) * usual;
    }

    // ---- Faults

    void block(int from, int to, boolean blocked) {
        Channel channel = channel(from, to);
        if (channel.blocked != blocked) {
            channel.blocked = blocked;
            if (!blocked) {
                channel.release();
            }
        }
    }

    /** Limits the bandwidth so that a full window takes {@code nanos}. Urgent messages are barely affected. */
    void slow(int from, int to, long nanos) {
        long window = new QueueLimits(options.limits, Long.BYTES + options.payloadMax).link();
        channel(from, to).nanosPerByte = Math.max(1, nanos / window);
    }

    /** Adds a latency and limits the bandwidth, until the link's speed is restored. */
    void shape(int from, int to, long latencyNanos, long bytesPerSecond) {
        channel(from, to).latencyNanos = latencyNanos;
        channel(from, to).nanosPerByte = Math.max(1, 1_000_000_000 / bytesPerSecond);
    }

    /** Replaces the lasting defect of a link, in both directions. */
    void degrade(int a, int b, LinkDefect defect) {
        channel(a, b).defect = defect;
        channel(b, a).defect = defect;
    }

    /**
     * Unblocks a link and restores its speed. A connection with a backlog is replaced, since draining it would take too
     * long.
     */
    void heal(int a, int b) {
        block(a, b, false);
        block(b, a, false);
        restoreSpeed(a, b);
    }

    /** Restores the speed of a link. */
    void restoreSpeed(int a, int b) {
        boolean late = channel(a, b).isLate() || channel(b, a).isLate();
        channel(a, b).nanosPerByte = 0;
        channel(b, a).nanosPerByte = 0;
        channel(a, b).latencyNanos = 0;
        channel(b, a).latencyNanos = 0;
        if (late) {
            breakLink(a, b, "is fast again");
        }
    }

    private Channel channel(int from, int to) {
        return from < to ? pairs[from][to].forth : pairs[from][to].back;
    }

    /** Whether the link is unblocked and at full speed in both directions. */
    boolean isOpen(int a, int b) {
        return !channel(a, b).isFaulty() && !channel(b, a).isFaulty() && !pairs[a][b].flaps;
    }

    /** Whether the link is blocked in a direction, and does not flap. */
    boolean staysCut(int a, int b) {
        return (channel(a, b).blocked || channel(b, a).blocked) && !pairs[a][b].flaps;
    }

    /** Makes the link go down and up for the rest of the run. */
    void flap(int a, int b, long periodNanos) {
        pairs[a][b].flaps = true;
        simulation.after(random.nextLong(1, 2 * periodNanos), () -> {
            boolean forwardOpen = !pairs[a][b].forth.blocked;
            block(a, b, forwardOpen);
            block(b, a, forwardOpen);
            breakLink(a, b, "flaps");
            flap(a, b, periodNanos);
        });
    }

    void breakLink(int a, int b, String why) {
        Connection connection = pairs[a][b].connection;
        if (connection != null) {
            connection.breakConnection(why, delay(), delay());
        }
    }

    void delaySpike(long until) {
        delaySpikeUntil = until;
    }

    /** Ends delay spikes and stragglers. */
    void endDelays() {
        delaySpikeUntil = 0;
        stragglers = false;
    }

    /** Breaks the connections of a dead process. The other ends notice quickly, unless {@code silently} is set. */
    void processGone(int id, boolean silently) {
        for (int other = 1; other <= options.peers; other++) {
            if (other != id) {
                Connection connection = pairs[id][other].connection;
                if (connection != null) {
                    long notice = silently
                            ? random.nextLong(
                                    1, 20 * options.timings.heartbeat().toNanos())
                            : delay();
                    connection.breakConnection("process gone", id < other ? 0 : notice, id < other ? notice : 0);
                }
            }
        }
    }

    boolean connected(int a, int b) {
        Connection connection = pairs[a][b].connection;
        return connection != null && !connection.broken && connection.low.up && connection.high.up;
    }

    // ---- Called by processes

    void send(SimProcess from, long link, Message message) {
        Connection connection = intact(from, link);
        if (connection == null) {
            return;
        }
        if (connection.low.process == from) {
            connection.pair.forth.send(connection, connection.low, connection.high, message);
        } else {
            connection.pair.back.send(connection, connection.high, connection.low, message);
        }
    }

    void disconnect(SimProcess from, long link, String why) {
        Connection connection = intact(from, link);
        if (connection != null) {
            boolean low = connection.low.process == from;
            connection.breakConnection(why, low ? 0 : delay(), low ? delay() : 0);
        }
    }

    /** Returns the unbroken connection that the process knows by this link number, or null. */
    private @Nullable Connection intact(SimProcess process, long link) {
        for (Pair pair : pairs[process.id()]) {
            End end = pair == null ? null : pair.endOf(process);
            if (end != null && end.link == link) {
                return pair.connection == null || pair.connection.broken ? null : pair.connection;
            }
        }
        return null;
    }

    /** Whether the process still has a link to this id, which the transport never gives it twice. */
    private boolean isLinked(SimProcess process, PeerId id) {
        for (Pair pair : pairs[process.id()]) {
            End end = pair == null ? null : pair.endOf(process);
            if (end != null && !end.down && end.other.equals(id)) {
                return true;
            }
        }
        return false;
    }

    /**
     * A message in flight.
     *
     * @param hash the message's hash, computed once for both ends because that usually requires formatting it
     */
    private record Flight(Connection connection, End from, End to, Message message, long hash, long lostAfter) {}

    /** One direction between two peers. It outlives connections, so a block persists across reconnects. */
    private final class Channel {
        private boolean blocked;
        private long lastBulk;
        private long lastUrgent;
        private long nanosPerByte;
        private long latencyNanos;
        private LinkDefect defect = LinkDefect.NONE;
        private long freeAt;
        private long freeForUrgentAt;
        private final Deque<Flight> held = new ArrayDeque<>();
        private final StaleMessageFault staleMessages = new StaleMessageFault();

        void send(Connection connection, End from, End to, Message message) {
            long at = simulation.now() + delay();
            if (nanosPerByte > 0) {
                at = slowed(at, message) + latencyNanos;
            }
            if (message instanceof Message.SnapshotChunk) {
                at = Math.max(at, Math.max(simulation.now(), lastBulk) + options.chunkNanos);
            }
            long late = defect.nanosFor(message, random);
            if (late > 0) {
                at += late;
                lastUrgent = Math.max(lastUrgent, at); // Both lanes share one TCP stream.
            }
            if (message instanceof Message.Urgent) {
                at = Math.max(at, lastUrgent);
                lastUrgent = at;
            } else {
                at = Math.max(at, Math.max(lastBulk, lastUrgent));
                lastBulk = at;
            }
            Flight flight = new Flight(connection, from, to, message, simulation.hash(message), at);
            from.sends(message);
            simulation.at(at, () -> arrive(flight));
        }

        /**
         * Returns the arrival time on a slow link. Urgent messages queue only behind each other; others queue behind
         * all.
         */
        private long slowed(long at, Message message) {
            long takes = (HEADER_BYTES + QueueLimits.bytes(message)) * nanosPerByte;
            freeAt = Math.max(freeAt, simulation.now()) + takes;
            if (message instanceof Message.Urgent) {
                freeForUrgentAt = Math.max(freeForUrgentAt, simulation.now()) + takes;
                return Math.max(at, freeForUrgentAt);
            }
            return Math.max(at, freeAt);
        }

        private boolean isLate() {
            return Math.max(lastBulk, lastUrgent) > simulation.now() && nanosPerByte > 0;
        }

        private boolean isFaulty() {
            return blocked || nanosPerByte > 0;
        }

        /** Resets the queues, so that an earlier connection's backlog does not delay the new one. */
        private void begin() {
            lastBulk = 0;
            lastUrgent = 0;
            freeAt = 0;
            freeForUrgentAt = 0;
        }

        private void arrive(Flight flight) {
            if (blocked) {
                held.add(flight);
            } else {
                handToReceiver(flight);
            }
        }

        private void release() {
            while (!held.isEmpty()) {
                handToReceiver(held.remove());
            }
        }

        private void handToReceiver(Flight flight) {
            flight.from.hasArrived(flight.message);
            flight.to.deliver(flight);
        }
    }

    /** One end of a connection. */
    private final class End {
        private final SimProcess process;
        private final long link;
        private final PeerId other;
        /** Labels for trace lines and violation messages. */
        private final String from;

        private final String name;
        private final Deque<Flight> early = new ArrayDeque<>();
        private boolean up;
        private boolean down;
        /** The bytes in flight from this end. */
        private long inFlight;
        /** The send times of the current session's heartbeats that are still in flight. */
        private final Deque<Long> heartbeatTimes = new ArrayDeque<>();

        private long heartbeatSession;

        End(SimProcess process, PeerId other) {
            this.process = process;
            this.link = simulation.nextLink(process.id());
            this.other = other;
            this.from = "from " + other;
            this.name = "the link to " + other;
        }

        void sends(Message message) {
            inFlight += QueueLimits.bytes(message);
            process.queued(name, inFlight, process.bounds().link());
            if (message instanceof Message.Heartbeat beat) {
                if (beat.session() != heartbeatSession) {
                    heartbeatSession = beat.session();
                    heartbeatTimes.clear();
                }
                heartbeatTimes.add(simulation.now());
                long nanos = simulation.now() - heartbeatTimes.element();
                long usual = nanos / options.timings.heartbeat().toNanos();
                process.queued(name + ", as heartbeats,", heartbeatTimes.size(), QueueLimits.heartbeats(usual));
            }
        }

        void hasArrived(Message message) {
            inFlight -= QueueLimits.bytes(message);
            if (message instanceof Message.Heartbeat beat && beat.session() == heartbeatSession) {
                heartbeatTimes.remove();
            }
        }

        void deliver(Flight flight) {
            if (process.dead()) {
                return;
            }
            if (down) {
                if (random.nextInt(100) < options.stale) {
                    // Deliver it now and again after a reconnect, when it could be mistaken for a current message.
                    deliverStale(flight);
                    simulation.after(
                            random.nextLong(1, 4 * (options.netNanos + options.redialNanos)),
                            () -> deliverStale(flight));
                }
                return;
            }
            if (flight.connection.broken && flight.lostAfter > flight.connection.lostAfter) {
                return;
            }
            if (!up) {
                early.add(flight);
                return;
            }
            simulation.note(process.id(), from, flight.message, flight.hash);
            Message message = flight.message;
            Sender sender = flight.from.process.sender();
            process.input(_ -> simulation.model().delivered(process.model(), sender, message));
            process.message(other, link, message);
            Message again = options.stale == 0
                    ? null
                    : channel(flight.from.process.id(), process.id())
                            .staleMessages
                            .staleAfter(message, flight.from.process, process);
            if (again != null) {
                simulation.note(process.id(), "stale " + from, again, 0);
                process.staleMessage(other, link, again);
            }
            if (random.nextInt(20) == 0) {
                process.input(quorumPeers -> quorumPeers.heard(other, link));
            }
        }

        private void deliverStale(Flight flight) {
            if (!process.dead()) {
                simulation.note(process.id(), "stale from " + other, flight.message, flight.hash);
                process.staleMessage(other, link, flight.message);
            }
        }

        void comeUp(SimProcess theirs) {
            if (down || process.dead()) {
                return;
            }
            up = true;
            simulation.note(process.id(), "link up " + other, link, link);
            process.input(quorumPeers -> {
                simulation.model().listeners().linked(process.model(), other, true);
                Handshake.linkUp(simulation.model(), quorumPeers, link, process, theirs);
                if (process.id() != options.untimed && theirs.id() != options.untimed) {
                    quorumPeers.peer().allowTimedPings(other, link);
                }
            });
            while (!early.isEmpty()) {
                deliver(early.remove());
            }
        }

        void goDown(String why) {
            if (down) {
                return;
            }
            down = true;
            if (up && !process.dead()) {
                simulation.note(process.id(), "link down " + other, why, link);
                process.input(quorumPeers -> {
                    quorumPeers.linkDown(other, link, why);
                    simulation.model().listeners().linked(process.model(), other, false);
                });
            }
        }
    }

    /** One connection, from its handshake until both ends have seen it break. */
    private final class Connection {
        private final Pair pair;
        private final End low;
        private final End high;
        private boolean broken;
        private long lostAfter;

        Connection(Pair pair, SimProcess lowProcess, SimProcess highProcess) {
            this.pair = pair;
            this.low = new End(lowProcess, highProcess.settings().self());
            this.high = new End(highProcess, lowProcess.settings().self());
        }

        void breakConnection(String why, long lowNotices, long highNotices) {
            if (broken) {
                return;
            }
            broken = true;
            lostAfter = simulation.now() + (random.nextBoolean() ? 0 : random.nextLong(1, 2 * delay() + 2));
            simulation.after(lowNotices, () -> {
                low.goDown(why);
                pair.forget(this);
            });
            simulation.after(highNotices, () -> {
                high.goDown(why);
                pair.forget(this);
            });
        }
    }

    private final class Pair {
        private final int a;
        private final int b;
        private final Channel forth = new Channel();
        private final Channel back = new Channel();
        private @Nullable Connection connection;
        private boolean dialling;
        private boolean flaps;

        Pair(int a, int b) {
            this.a = a;
            this.b = b;
        }

        @Nullable
        End endOf(SimProcess process) {
            End end = connection == null ? null : process.id() == a ? connection.low : connection.high;
            return end != null && end.process == process ? end : null;
        }

        void forget(Connection gone) {
            if (connection == gone && gone.low.down && gone.high.down) {
                connection = null;
                dialLater();
            }
        }

        void dialLater() {
            if (!dialling) {
                dialling = true;
                simulation.after(delay() + random.nextLong(1, options.redialNanos + 2), this::dial);
            }
        }

        private void dial() {
            dialling = false;
            // Two dial-only observers never connect.
            if (connection != null || a > options.layout.listening()) {
                return;
            }
            SimProcess lowProcess = simulation.process(a);
            SimProcess highProcess = simulation.process(b);
            boolean paused =
                    simulation.machines().isPaused(a) || simulation.machines().isPaused(b);
            if (lowProcess == null || highProcess == null || paused || forth.blocked || back.blocked) {
                dialLater();
                return;
            }
            String refusal = Handshake.refusal(lowProcess, highProcess);
            if (refusal == null
                    && (isLinked(lowProcess, highProcess.settings().self())
                            || isLinked(highProcess, lowProcess.settings().self()))) {
                refusal = "the id is in use";
                simulation.coverage().hit(MembershipEvent.ID_REFUSED);
            }
            if (refusal != null) {
                simulation.note(a, "refuses " + b, refusal, 0);
                if (options.membership) {
                    // Refusals last long in these runs, and quick retries would use up the events.
                    simulation.after(options.timings.heartbeat().toNanos(), this::dialLater);
                } else {
                    dialLater();
                }
                return;
            }
            Connection made = new Connection(this, lowProcess, highProcess);
            connection = made;
            forth.begin();
            back.begin();
            simulation.after(delay(), () -> made.low.comeUp(highProcess));
            simulation.after(delay(), () -> made.high.comeUp(lowProcess));
        }
    }
}
