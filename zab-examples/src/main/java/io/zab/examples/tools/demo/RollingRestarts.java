package io.zab.examples.tools.demo;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Restarts nodes one at a time as in a rolling upgrade, alternating leader and followers. Not thread-safe. */
final class RollingRestarts {
    private final DemoCluster cluster;
    private final PauseWatch pause;
    private final Throttle throttle;
    private final Duration ready;
    private final Consumer<String> out;
    private final List<Long> leaderPauses = new ArrayList<>();
    private final List<Long> otherPauses = new ArrayList<>();
    private final List<Long> startPauses = new ArrayList<>();

    RollingRestarts(DemoCluster cluster, PauseWatch pause, Throttle throttle, Duration ready, Consumer<String> out) {
        this.cluster = cluster;
        this.pause = pause;
        this.throttle = throttle;
        this.ready = ready;
        this.out = out;
    }

    /**
     * Restarts one node.
     *
     * @param number the number of this restart, starting at 1
     * @param of the total number of restarts
     */
    void restart(int number, int of) throws IOException, InterruptedException {
        NodeView leader = cluster.awaitAllReady(ready);
        boolean ofLeader = number % 2 == 1;
        NodeProcess node = ofLeader ? cluster.node(leader.id()) : other(leader.id(), number / 2);
        out.accept("restart " + number + " of " + of + ": graceful shutdown of node " + node.id()
                + (ofLeader ? ", the leader of epoch " : "; node " + leader.id() + " leads epoch ") + leader.epoch());
        Instant began = Instant.now();
        pause.begin();
        node.close();
        long ended = Duration.between(began, Instant.now()).toMillis();
        long paused = pause.endMillis();
        (ofLeader ? leaderPauses : otherPauses).add(paused);
        if (ofLeader) {
            Story.tell(cluster.views(), began).forEach(out);
        }
        out.accept("node " + node.id() + " exited within " + ended + " ms; writes paused for " + paused + " ms");
        start(node);
    }

    private void start(NodeProcess node) throws IOException, InterruptedException {
        Instant began = Instant.now();
        pause.begin();
        throttle.engage();
        node.start();
        cluster.awaitAllReady(ready);
        long paused = pause.endMillis();
        throttle.release();
        node.serves();
        startPauses.add(paused);
        out.accept("node " + node.id() + " restarted and was ready after "
                + Duration.between(began, Instant.now()).toMillis() + " ms; writes paused for " + paused + " ms");
    }

    private NodeProcess other(int leader, int turn) {
        List<NodeProcess> others =
                cluster.nodes().stream().filter(node -> node.id() != leader).toList();
        return others.get(turn % others.size());
    }

    Restarts summary(Ledger ledger) {
        return new Restarts(
                List.copyOf(leaderPauses),
                List.copyOf(otherPauses),
                List.copyOf(startPauses),
                ledger.failed(),
                ledger.sentElsewhereCount());
    }
}
