package io.zab.protocol.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.PeerId;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Five {@link ModelNode}s on an ideal log, which stands in for the protocol. Proposals may be late or lost, nodes apply
 * them late, and links break. All running nodes are connected, and a voter change takes one step.
 */
final class ModelCluster {
    static final SortedSet<PeerId> ALL = ResizerTest.ids(1, 2, 3, 4, 5);
    private static final int STEPS_PER_SECOND = 5;

    enum Type {
        REGISTRATION,
        ANNOUNCEMENT,
        ACTIVATION
    }

    record Entry(ModelNode from, Type type, ByteBuffer payload) {}

    final SplittableRandom random;
    final List<Entry> log = new ArrayList<>();
    final Map<PeerId, ModelNode> running = new TreeMap<>();
    final List<String> trace = new ArrayList<>();
    private final ArrayDeque<Entry> proposed = new ArrayDeque<>();
    private final Map<PeerId, ModelNode.Directory> directories = new TreeMap<>();
    SortedSet<PeerId> voters = ResizerTest.ids(1, 2, 3);

    @Nullable
    ModelNode leader;

    /** Whether the nodes hold upgrades back, which binds them after the first activation until an operator finishes. */
    boolean holds;

    /** Whether the mount is a record. */
    boolean hasRecord;

    /** The nodes that start with a zab that lacks the records' format. */
    final Set<PeerId> olderZab = new TreeSet<>();

    boolean founded;
    boolean finishing;
    CheckRecord.Contents contents = CheckRecord.Contents.UNSTATED;
    boolean faulty = true;
    long now;
    private long lastLink;

    ModelCluster(long seed) {
        random = new SplittableRandom(seed);
    }

    boolean fault(int percent) {
        return faulty && random.nextInt(100) < percent;
    }

    void trace(String event) {
        trace.add(now / 1_000_000 + " ms: " + event);
    }

    ModelNode.Directory directory(PeerId id) {
        return directories.computeIfAbsent(id, _ -> new ModelNode.Directory());
    }

    void wipe(PeerId id) {
        stop(id);
        directories.remove(id);
        trace("wipe " + id);
    }

    /** Version 0 starts the node without the mount. A voter that the list omits keeps its earlier list. */
    void restart(PeerId id, int version, SortedSet<PeerId> list) {
        stop(id);
        SortedSet<PeerId> listed = voters.contains(id) && !list.contains(id) ? directory(id).listed : list;
        trace("start " + id + " with version " + version + " and list " + listed);
        ModelNode node = new ModelNode(this, id, version, listed);
        running.put(id, node);
        running.values().forEach(other -> relink(node, other));
        proposed.add(new Entry(node, Type.REGISTRATION, ByteBuffer.allocate(0)));
    }

    void stop(PeerId id) {
        if (running.remove(id) != null) {
            trace("stop " + id);
            running.values().forEach(other -> other.linkDown(id));
        }
    }

    void relink(ModelNode one, ModelNode other) {
        if (one != other) {
            one.linkDown(other.id);
            other.linkDown(one.id);
            one.linkUp(other, ++lastLink);
            other.linkUp(one, lastLink);
        }
    }

    void propose(ModelNode from, Type type, byte[] payload) {
        if (leader != null && !fault(10)) {
            proposed.add(new Entry(from, type, ByteBuffer.wrap(payload)));
        }
    }

    void runOneSecond() {
        for (int step = 0; step < STEPS_PER_SECOND; step++) {
            step();
        }
    }

    void step() {
        now += 1_000_000_000 / STEPS_PER_SECOND;
        elect();
        while (leader != null && !proposed.isEmpty() && !fault(10)) {
            log.add(proposed.remove());
        }
        List.copyOf(running.values()).forEach(ModelNode::round);
    }

    private void elect() {
        List<ModelNode> up =
                voters.stream().filter(running::containsKey).map(running::get).toList();
        boolean quorum = 2 * up.size() > voters.size();
        if (leader == null && quorum) {
            leader = up.get(random.nextInt(up.size()));
            trace("elect " + leader.id);
        } else if (!quorum || !up.contains(leader) || fault(1)) {
            leader = null;
        }
    }

    /** Checks rule C5. */
    void await(String goal, Predicate<ModelNode> reached) {
        for (int second = 0; !running.values().stream().allMatch(reached); second++) {
            assertThat(second).as("rule C5: seconds until %s", goal).isLessThan(60);
            runOneSecond();
        }
    }
}
