package io.zab.testkit.internal.operator;

import io.zab.PeerId;
import io.zab.message.Message;
import io.zab.transport.Hello;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Machines and their links, with time advancing in rounds. Several machines may run the same peer id. As with a real
 * handshake, each other peer is connected to only one of them at a time.
 */
final class RoundCluster {
    private static final long ROUND_NANOS = 20_000_000;
    private static final long WALL_MILLIS = 1_700_000_000_000L;

    /** One direction of a link. */
    private record Wire(StoredPeer from, StoredPeer to, long link, ArrayDeque<Message> inFlight) {}

    private final List<StoredPeer> machines = new ArrayList<>();
    private final List<Wire> wires = new ArrayList<>();
    private final Map<StoredPeer, Long> heldUntil = new LinkedHashMap<>();
    private final RunTrace trace;
    private long now = 1_000_000_000;
    private long links;
    private long requests;

    RoundCluster(RunTrace trace) {
        this.trace = trace;
    }

    List<StoredPeer> machines() {
        return machines;
    }

    void add(int id, SplittableRandom random) {
        machines.add(new StoredPeer(id, random, trace));
    }

    void start(StoredPeer machine) throws IOException {
        start(machine, machines);
    }

    /** Starts a process whose peer list is the peers of these machines. */
    void start(StoredPeer machine, List<StoredPeer> listed) throws IOException {
        TreeSet<PeerId> voters = new TreeSet<>();
        listed.forEach(each -> voters.add(PeerId.of(each.id)));
        machine.start(now, voters);
    }

    void restart(StoredPeer machine) throws IOException {
        crash(machine);
        start(machine);
    }

    void submit(StoredPeer machine) {
        machine.submit(++requests, now);
    }

    void crash(StoredPeer machine) {
        if (machine.isAlive()) {
            trace.record(machine.id, "ends", "");
            machine.crash();
            machines.forEach(other -> unlink(machine, other));
        }
    }

    /** Ends the processes that have stopped or shut down. */
    void endStoppedProcesses() {
        machines.stream().filter(StoredPeer::hasEnded).forEach(this::crash);
    }

    /** Delays messages to this machine for the given number of rounds. */
    void hold(StoredPeer machine, int rounds) {
        heldUntil.put(machine, trace.round() + rounds);
    }

    void unlink(StoredPeer a, StoredPeer b) {
        for (Wire wire : List.copyOf(wires)) {
            if (wire.from == a && wire.to == b || wire.from == b && wire.to == a) {
                wires.remove(wire);
                if (wire.to.isAlive()) {
                    trace.record(wire.to.id, "link down", wire.from.id);
                    wire.to.watched().linkDown(PeerId.of(wire.from.id), wire.link, "gone");
                }
            }
        }
    }

    /**
     * Runs one round.
     *
     * @param reach whether two unconnected machines connect in this round
     * @param arrives whether the messages in flight from one machine to the other arrive in this round
     */
    void next(BiPredicate<StoredPeer, StoredPeer> reach, BiPredicate<StoredPeer, StoredPeer> arrives)
            throws IOException {
        now += ROUND_NANOS;
        trace.nextRound();
        List<StoredPeer> alive = machines.stream().filter(StoredPeer::isAlive).toList();
        alive.forEach(machine -> machine.watched().tick(now, WALL_MILLIS));
        for (StoredPeer a : alive) {
            for (StoredPeer b : alive) {
                if (a.id < b.id
                        && wire(a, b.id) == null
                        && wire(b, a.id) == null
                        && reach.test(a, b)
                        && Hello.whyNotLinked(a.hello(), b.hello()) == null) {
                    links++;
                    link(a, b);
                    link(b, a);
                }
            }
        }
        for (Wire wire : wires) {
            if (arrives.test(wire.from, wire.to) && trace.round() >= heldUntil.getOrDefault(wire.to, 0L)) {
                deliver(wire);
            }
        }
        for (StoredPeer machine : alive) {
            for (StoredPeer.Sending one : machine.work()) {
                Wire wire = wire(machine, one.to().value());
                if (wire != null && wire.link == one.link()) {
                    wire.inFlight.add(one.message());
                }
            }
        }
    }

    private void deliver(Wire wire) {
        for (Message message = wire.inFlight.poll(); message != null; message = wire.inFlight.poll()) {
            trace.record(wire.to.id, "from " + wire.from.id, message);
            wire.to.watched().message(PeerId.of(wire.from.id), wire.link, message);
        }
    }

    private void link(StoredPeer from, StoredPeer to) {
        wires.add(new Wire(from, to, links, new ArrayDeque<>()));
        trace.record(from.id, "link up", to.id);
        from.watched().linkUp(PeerId.of(to.id), links, to.hello().opening());
    }

    private @Nullable Wire wire(StoredPeer from, int to) {
        for (Wire wire : wires) {
            if (wire.from == from && wire.to.id == to) {
                return wire;
            }
        }
        return null;
    }

    /** Returns the accepted epoch of each running process. */
    List<Long> acceptedEpochs() {
        return machines.stream()
                .filter(StoredPeer::isAlive)
                .map(machine -> machine.peer().status().promisedEpoch())
                .toList();
    }
}
