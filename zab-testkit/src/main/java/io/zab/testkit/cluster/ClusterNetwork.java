package io.zab.testkit.cluster;

import io.zab.transport.InMemoryNetwork;
import io.zab.transport.Transport;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * The network of a {@link TestCluster}. A direction is blocked while it is cut or either node is paused, so that
 * healing and resuming do not undo each other. Thread-safe.
 */
final class ClusterNetwork {
    private record Direction(int from, int to) {
        @Override
        public String toString() {
            return from + "->" + to;
        }
    }

    private final InMemoryNetwork network = new InMemoryNetwork();
    private final Set<Integer> ids = new TreeSet<>();
    private final List<Direction> directions = new ArrayList<>();
    /** One side of each partition. A node that is added later is on the other side. */
    private final List<Set<Integer>> sides = new ArrayList<>();

    private final Set<Direction> cut = new LinkedHashSet<>();
    private final Set<Integer> paused = new HashSet<>();
    private final Set<Direction> blocked = new HashSet<>();

    synchronized void add(int id) {
        for (int other : ids) {
            directions.add(new Direction(other, id));
            directions.add(new Direction(id, other));
        }
        ids.add(id);
        update();
    }

    synchronized void remove(int id) {
        ids.remove(id);
        Predicate<Direction> touches = direction -> direction.from == id || direction.to == id;
        directions.removeIf(touches);
        cut.removeIf(touches);
        blocked.removeIf(touches);
    }

    Transport transport(int id) {
        return network.transport(id);
    }

    synchronized void partition(Set<Integer> side) {
        sides.add(side);
        update();
    }

    synchronized void cutOneWay(int from, int to) {
        cut.add(new Direction(from, to));
        update();
    }

    synchronized void heal() {
        sides.clear();
        cut.clear();
        update();
    }

    synchronized void pause(int id) {
        paused.add(id);
        update();
    }

    synchronized void resume(int id) {
        paused.remove(id);
        update();
    }

    /** Returns whether messages flow in both directions. */
    synchronized boolean connects(int a, int b) {
        return !blocked.contains(new Direction(a, b)) && !blocked.contains(new Direction(b, a));
    }

    private void update() {
        for (Direction direction : directions) {
            if (sides.stream().anyMatch(side -> side.contains(direction.from) != side.contains(direction.to))) {
                cut.add(direction);
            }
            if (cut.contains(direction) || paused.contains(direction.from) || paused.contains(direction.to)) {
                blocked.add(direction);
                network.cutOneWay(direction.from, direction.to);
            } else if (blocked.remove(direction)) {
                network.healOneWay(direction.from, direction.to);
            }
        }
    }

    @Override
    public synchronized String toString() {
        return cut.isEmpty() ? "no cuts" : "cut " + cut;
    }
}
