package io.zab.examples.tools.demo;

import io.zab.server.client.NodeClient;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Runs the failover demo and prints its progress. Not thread-safe. */
public final class Demo {
    private static final Duration READY = Duration.ofSeconds(60);
    private static final Duration THROTTLED_PAUSE = Duration.ofMillis(100);
    private static final int WRITERS_PER_NODE = 2;
    private static final int PREPARE_ATTEMPTS = 10;
    private static final long INTERRUPTED_MILLIS = 500;
    private static final long FAILOVER_MAX_MILLIS = 30_000;

    private final PrintStream out;
    private final long begun = System.nanoTime();
    private final NodeClient client;
    private final Ledger ledger = new Ledger();
    private final FailoverWatch watch = new FailoverWatch();
    private final List<Writer> writers = new ArrayList<>();
    private final List<Thread> threads = new ArrayList<>();
    private final List<Long> failoverMillis = new ArrayList<>();
    private final DemoCluster cluster;
    private final int seconds;
    private final int kills;
    private final int restarts;
    private final PauseWatch pause = new PauseWatch();
    private final Throttle throttle = new Throttle(THROTTLED_PAUSE);
    private final RollingRestarts rolling;
    private final RecipeDemo recipes;

    private Demo(PrintStream out, NodeClient client, DemoCluster cluster, int seconds, int kills, int restarts) {
        this.out = out;
        this.client = client;
        this.cluster = cluster;
        this.seconds = seconds;
        this.kills = kills;
        this.restarts = restarts;
        this.rolling = new RollingRestarts(cluster, pause, throttle, READY, this::say);
        this.recipes = new RecipeDemo(cluster, client, this::say);
    }

    /**
     * Runs the demo, then kills every process that it started.
     *
     * @param out receives the progress output
     * @param directory an empty directory for data and logs
     * @param nodes the number of nodes, at least 3
     * @param seconds the minimum time to write; the kills may take longer
     * @param kills the number of times to kill the leader
     * @param restarts the number of graceful restarts after the kills
     * @throws DemoFailed if the cluster does not start, or does not recover after a kill
     * @throws IOException if a process cannot be started, or does not respond at the end
     */
    public static DemoResult execute(PrintStream out, Path directory, int nodes, int seconds, int kills, int restarts)
            throws IOException, InterruptedException {
        return execute(out, directory, nodes, seconds, kills, restarts, false);
    }

    /** Like {@link #execute(PrintStream, Path, int, int, int, int)}. If {@code tls} is set, the links use TLS. */
    public static DemoResult execute(
            PrintStream out, Path directory, int nodes, int seconds, int kills, int restarts, boolean tls)
            throws IOException, InterruptedException {
        NodeClient client = new NodeClient();
        DemoCluster cluster = DemoCluster.prepare(nodes, directory, client, tls);
        Demo demo = new Demo(out, client, cluster, seconds, kills, restarts);
        try (var _ = new StopWithProgram(cluster, directory)) {
            return demo.run();
        } catch (DemoFailed e) {
            // Ctrl-C also stops the nodes. Wait, so that the JVM exits before this is reported as a failure.
            Thread.sleep(INTERRUPTED_MILLIS);
            throw e;
        } finally {
            demo.recipes.cancel();
            demo.stopWriters();
            for (NodeProcess node : cluster.nodes()) {
                node.kill();
            }
        }
    }

    private DemoResult run() throws IOException, InterruptedException {
        say("starting " + cluster.nodes().size() + " nodes, each in its own process");
        for (NodeProcess node : cluster.nodes()) {
            node.recordOwnership();
            node.start();
        }
        NodeView leader = cluster.awaitAllReady(READY);
        say("all nodes are ready; node " + leader.id() + " leads epoch " + leader.epoch());
        startWriters();
        say(writers.size() + " writers are writing continuously through all nodes");
        long written = System.nanoTime();
        recipes.start();
        int all = kills + restarts;
        for (int event = 1; event <= all; event++) {
            sleepUntil(written + Duration.ofSeconds(seconds).toNanos() * event / (all + 1));
            if (event <= kills) {
                killLeader(event);
            } else {
                rolling.restart(event - kills, restarts);
            }
        }
        sleepUntil(written + Duration.ofSeconds(seconds).toNanos());
        stopWriters();
        say("writers stopped: " + ledger.acknowledged().size() + " writes acknowledged; comparing all nodes");
        RecipeSummary recipeSummary = recipes.finish();
        Verdict verdict = Verifier.verify(ledger, settledStates());
        verdict.findings().forEach(this::say);
        Unknowns unknowns = ledger.unknowns();
        unknowns.list(this::say);
        Summary summary = new Summary(
                ledger.writes(),
                ledger.acknowledged().size(),
                unknowns,
                kills,
                List.copyOf(failoverMillis),
                restarts == 0 ? null : rolling.summary(ledger),
                verdict);
        return new DemoResult(summary, recipeSummary);
    }

    private void startWriters() {
        for (NodeProcess node : cluster.nodes()) {
            for (int i = 0; i < WRITERS_PER_NODE; i++) {
                Writer writer = new Writer(
                        writers.size() + 1, node.id() - 1, cluster.nodes(), client, ledger, watch, pause, throttle);
                Thread thread = Thread.ofPlatform()
                        .daemon()
                        .name("writer-" + (writers.size() + 1))
                        .unstarted(writer);
                writers.add(writer);
                threads.add(thread);
                thread.start();
            }
        }
    }

    private void stopWriters() throws InterruptedException {
        writers.forEach(Writer::stop);
        for (Thread thread : threads) {
            thread.join();
        }
    }

    private void killLeader(int kill) throws IOException, InterruptedException {
        NodeView leader = prepareLeader();
        NodeProcess victim = cluster.node(leader.id());
        watch.expectAfter(leader.epoch());
        say("kill " + kill + " of " + kills + ": SIGKILL to node " + leader.id() + ", the leader of epoch "
                + leader.epoch());
        Instant killed = Instant.now();
        long nanos = System.nanoTime();
        victim.kill();
        FailoverWatch.FirstWrite first = watch.await(FAILOVER_MAX_MILLIS);
        if (first == null) {
            throw new DemoFailed("No write was acknowledged for " + FAILOVER_MAX_MILLIS + " ms after node "
                    + leader.id() + " was killed. " + cluster.views());
        }
        long millis = Math.round((first.nanos() - nanos) / 1e6);
        failoverMillis.add(millis);
        throttle.engage();
        // Query the surviving nodes only now, because status requests would slow down the failover.
        Story.tell(cluster.views(), killed).forEach(out::println);
        say("node " + first.node() + " acknowledged the next write, " + first.zxid() + ": failover took " + millis
                + " ms");
        recipes.reportItems(victim, killed);
        restart(victim);
        throttle.release();
        recipes.reportLock(victim, killed);
    }

    /** Gives the leader the lock and a message. Starts over if leadership has moved meanwhile. */
    private NodeView prepareLeader() throws IOException, InterruptedException {
        for (int attempt = 0; attempt < PREPARE_ATTEMPTS; attempt++) {
            NodeView before = cluster.awaitAllReady(READY);
            boolean prepared = recipes.prepareKill(cluster.node(before.id()));
            NodeView after = cluster.awaitAllReady(READY);
            if (prepared && after.id() == before.id()) {
                return after;
            }
        }
        throw new DemoFailed(
                "Could not give the lock to the leader in " + PREPARE_ATTEMPTS + " attempts. " + cluster.views());
    }

    private void restart(NodeProcess victim) throws IOException, InterruptedException {
        Instant restarted = Instant.now();
        victim.start();
        NodeView leader = cluster.awaitAllReady(READY);
        victim.serves();
        long millis = Duration.between(restarted, Instant.now()).toMillis();
        say("node " + victim.id() + " restarted and was ready after " + millis + " ms"
                + describeSync(victim, leader, restarted));
    }

    private static String describeSync(NodeProcess victim, NodeView leader, Instant since) {
        Optional<NodeView.Step> sync = leader.steps().stream()
                .filter(step -> step.kind().equals("SYNCHRONISING"))
                .filter(step -> step.peer() != null
                        && step.peer() == victim.id()
                        && step.at().isAfter(since))
                .reduce((_, later) -> later);
        return sync.map(step -> ", synchronised by the leader, node " + leader.id() + ": " + step.detail())
                .orElse("");
    }

    /** Returns the state of every node, once all nodes have applied every write. */
    private List<NodeState> settledStates() throws IOException, InterruptedException {
        cluster.awaitAllReady(READY);
        // Send a no-op write through each node. When it completes, that node's earlier requests are decided.
        for (NodeProcess node : cluster.nodes()) {
            client.delete(node.http(), "no such key", Duration.ofSeconds(10));
        }
        long deadline = System.nanoTime() + Duration.ofSeconds(10).toNanos();
        while (true) {
            List<NodeState> states = new ArrayList<>();
            for (NodeProcess node : cluster.nodes()) {
                states.add(NodeState.of(node, client));
            }
            boolean settled = states.stream().map(NodeState::zxid).distinct().count() == 1;
            if (settled || System.nanoTime() > deadline) {
                return states;
            }
            Thread.sleep(50);
        }
    }

    private static void sleepUntil(long nanos) throws InterruptedException {
        long left = nanos - System.nanoTime();
        if (left > 0) {
            Thread.sleep(Duration.ofNanos(left));
        }
    }

    private void say(String what) {
        out.println(String.format(Locale.ROOT, "%8.3f s  %s", (System.nanoTime() - begun) / 1e9, what));
    }
}
