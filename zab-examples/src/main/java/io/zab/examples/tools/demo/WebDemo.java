package io.zab.examples.tools.demo;

import io.zab.examples.tools.demo.ControlledNode.State;
import io.zab.examples.tools.demo.ControlledNode.View;
import io.zab.http.internal.http.HttpServer;
import io.zab.http.internal.page.FailoverHistory;
import io.zab.http.internal.page.MemberReport;
import io.zab.http.internal.page.PageRoutes;
import io.zab.http.internal.page.PageState;
import io.zab.http.internal.page.PageState.Card;
import io.zab.http.internal.page.PageState.Event;
import io.zab.http.internal.page.PageState.Summary;
import io.zab.http.internal.page.Recipes;
import io.zab.http.internal.page.TrafficHistory;
import io.zab.server.client.NodeClient;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A local cluster under light load, and a page with buttons that kill, pause and restart its nodes, add observers and
 * change the voters. This process serves the page from the nodes' latest reports, so no node can delay it. One thread
 * starts and closes the demo.
 */
public final class WebDemo {
    private static final String HOST = "127.0.0.1";
    private static final Duration READY = Duration.ofSeconds(120);
    private static final Duration POLL = Duration.ofMillis(200);
    private static final int EVENTS_MAX = 64;
    private static final int SPARES = 4;
    private static final int NODES_MAX = 9;
    private static final Summary STARTING =
            new Summary(PageState.Tone.WAITING, "Starting", "The nodes are starting and electing their first leader.");

    private final DemoCluster cluster;
    private final int founders;
    private final List<ControlledNode> nodes;
    private final DemoMembers members;
    private final FailoverHistory failovers = new FailoverHistory();
    private final TrafficHistory traffic = new TrafficHistory();
    private final LightLoad load;
    private final List<Background> pollers = new ArrayList<>();
    private final Deque<Event> events = new ArrayDeque<>(); // guarded by this
    private final HttpServer server;
    private @Nullable Recipes recipes; // guarded by this
    private volatile boolean started;

    /**
     * Starts serving the page, but starts no node yet.
     *
     * @param directory an empty directory for data and logs
     * @param port the page's port, or 0 for any free port
     * @param tls whether the links between the nodes use TLS
     * @throws DemoFailed if the page cannot be served at that port
     */
    public WebDemo(Path directory, int count, int port, boolean tls) throws IOException {
        NodeClient client = new NodeClient();
        cluster = DemoCluster.prepare(Math.min(NODES_MAX, count + SPARES), directory, client, tls);
        founders = count;
        nodes = cluster.nodes().stream()
                .map(process -> new ControlledNode(
                        process, client, failovers::add, process.id() <= count ? State.STARTING : State.ABSENT))
                .toList();
        members = new DemoMembers(nodes, count, client, () -> Thread.sleep(50));
        load = new LightLoad(nodes, count, client, traffic);
        try {
            server = HttpServer.at(new InetSocketAddress(HOST, port));
            server.serve(new LoopbackGuard(() -> url().getPort())
                    .or(new PageRoutes(
                            Map.of(PageRoutes.STATE, this::state, MemberReport.PATH, () -> members.report(started))))
                    .or(new ControlRoutes(controls())));
        } catch (IOException e) {
            throw new DemoFailed("Cannot serve the page at " + HOST + ":" + port + ": " + e.getMessage()
                    + ". Choose another port with --port");
        }
    }

    /** Returns the address of the page. */
    public URI url() {
        return URI.create("http://" + HOST + ":" + server.address().getPort() + "/");
    }

    /**
     * Starts the nodes, waits until they are ready, and starts the load.
     *
     * @param cancelled ends the wait early
     * @throws DemoFailed if the cluster does not start
     */
    public void start(BooleanSupplier cancelled) throws IOException, InterruptedException {
        List<ControlledNode> first = nodes.subList(0, founders);
        for (ControlledNode node : nodes) {
            NodeProcess process = node.process();
            List<String> options = process.membership();
            List<String> all =
                    List.of(options.get(options.indexOf("--peers") + 1).split(","));
            process.releaseFast();
            if (first.contains(node)) {
                list(process, all.subList(0, founders));
                process.start();
            }
            // With the spares in its list, a node can become a voter whichever nodes vote by then.
            list(process, all);
            observe(new Background("poller", POLL, node::poll));
        }
        long deadline = System.nanoTime() + READY.toNanos();
        while (!first.stream().allMatch(node -> node.view().serves())
                && first.stream().allMatch(node -> node.process().alive())
                && System.nanoTime() - deadline < 0) {
            if (cancelled.getAsBoolean()) {
                return;
            }
            Thread.sleep(POLL);
        }
        // This finds the leader, or explains what went wrong.
        load.start(cluster.first(founders).awaitAllReady(READY).id());
        observe(new Background("sampler", Duration.ZERO, () -> {
            Thread.sleep(1_000);
            traffic.sample();
        }));
        started = true;
    }

    private void observe(Background poller) {
        pollers.add(poller);
        poller.start();
    }

    /** Sets the node's peers at its later starts. */
    private static void list(NodeProcess process, List<String> peers) {
        process.joinWith(
                List.of("--id", "" + process.id(), "--peers", String.join(",", peers), "--name", "demo", "--dynamic"));
    }

    private ControlRoutes.Controls controls() {
        return new ControlRoutes.Controls() {
            @Override
            public boolean exists(int id, String action) {
                return id <= nodes.size()
                        && (action.equals("start") || nodes.get(id - 1).view().state() != State.ABSENT);
            }

            @Override
            public CompletableFuture<?> begin(int id, String action) {
                return WebDemo.this.begin(id, action);
            }
        };
    }

    private synchronized CompletableFuture<?> begin(int id, String action) {
        if (!started) {
            throw new IllegalStateException("The cluster is still starting");
        }
        CompletableFuture<?> done = members.begin(id, action);
        if (events.size() == EVENTS_MAX) {
            events.removeFirst();
        }
        events.addLast(new Event(System.currentTimeMillis(), id, action));
        return done;
    }

    private synchronized PageState state() {
        List<View> views = members.views();
        MemberReport current = members.report(started);
        ClusterCards described = new ClusterCards(views);
        List<Card> cards = views.stream()
                .map(view -> described
                        .card(view)
                        .withControls(
                                cluster.node(view.id()).http() + "/",
                                started ? members.actions(view, current) : List.of()))
                .toList();
        recipes = described.recipes().orElse(recipes == null ? null : recipes.stale());
        return new PageState(
                "demo",
                null,
                System.currentTimeMillis(),
                started ? described.summary(current.voters()) : STARTING,
                cards,
                traffic.samples(),
                List.copyOf(events),
                failovers.last(),
                recipes,
                null);
    }

    /** Kills all nodes, paused ones too, and stops serving the page. */
    public void close() throws InterruptedException {
        load.cancel();
        pollers.forEach(Background::cancel);
        try {
            for (ControlledNode node : nodes) {
                node.close();
            }
        } finally {
            server.close();
        }
    }
}
