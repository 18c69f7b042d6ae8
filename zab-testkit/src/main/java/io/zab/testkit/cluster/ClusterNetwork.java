package io.zab.testkit.cluster;

import io.zab.transport.InMemoryNetwork;
import io.zab.transport.Transport;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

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
    private final List<Integer> ids;
    private final List<Direction> directions;
    private final Set<Direction> cut = new LinkedHashSet<>();
    private final Set<Integer> paused = new HashSet<>();
    private final Set<Direction> blocked = new HashSet<>();

    ClusterNetwork(List<Integer> ids) {
        this.ids = ids;
        this.directions = ids.stream()
                .flatMap(from -> ids.stream().map(to -> new Direction(from, to)))
                .filter(direction -> direction.from != direction.to)
                .toList();
    }

    /** Returns the peer list for the builder. The in-memory network ignores the addresses. */
    String peers() {
        return ids.stream().map(id -> id + "=node" + id + ":1").collect(Collectors.joining(","));
    }

    Transport transport(int id) {
        return network.transport(id);
    }

    synchronized void partition(Set<Integer> side) {
        directions.stream()
                .filter(direction -> side.contains(direction.from) != side.contains(direction.to))
                .forEach(cut::add);
        update();
    }

    synchronized void cutOneWay(int from, int to) {
        cut.add(new Direction(from, to));
        update();
    }

    synchronized void heal() {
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
