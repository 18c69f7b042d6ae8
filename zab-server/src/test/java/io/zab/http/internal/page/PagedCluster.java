package io.zab.http.internal.page;

import io.zab.ZabNode;
import io.zab.http.internal.admin.StatusRoute;
import io.zab.http.internal.admin.UpgradeRoute;
import io.zab.http.internal.http.HttpServer;
import io.zab.http.internal.http.Response;
import io.zab.http.internal.http.Routes;
import io.zab.http.internal.recipes.ServedCluster;
import io.zab.recipes.Coordination;
import io.zab.server.kv.StoreRoutes;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** An in-memory cluster whose node 1 serves its page, its status and the routes behind them. */
final class PagedCluster implements AutoCloseable {
    final ServedCluster served;
    final ZabNode node;
    final Coordination zab;

    /** While this is true, the port answers as a proxy does whose node is down. */
    volatile boolean down;

    /** These routes come before the node's own. */
    volatile Routes first = Routes.NONE;

    private final NodePage page;
    private final HttpServer server;

    PagedCluster(int size) throws IOException {
        served = new ServedCluster(size);
        node = served.nodes().node(1);
        zab = served.nodes().get(1).zab();
        page = new NodePage(node, zab);
        server = HttpServer.at(new InetSocketAddress("127.0.0.1", 0));
        var routes = page.routes()
                .or(StatusRoute.of(node, null, Map::of))
                .or(new UpgradeRoute(node))
                .or(served.recipes(1))
                .or(StoreRoutes.of(node, served.nodes().get(1).store()));
        server.serve((request, threads) -> down
                ? CompletableFuture.completedFuture(Response.bytes(502, "text/html", new byte[0]))
                : first.or(routes).handle(request, threads));
    }

    URI url(String tab) {
        return URI.create("http://127.0.0.1:" + server.address().getPort() + "/" + tab);
    }

    /** Kills nodes 2 and 3, and waits until node 1 has noticed. */
    void loseQuorum() {
        served.nodes().kill(2);
        served.nodes().kill(3);
        served.nodes().await("node 1 has no leader", () -> node.status().leader() == null);
    }

    /** Starts node 2. Returns after a later write of node 1, behind which no earlier one can still be waiting. */
    void regainQuorum() {
        served.nodes().start(2);
        zab.counter("after the outage").addAndGet(1).join();
    }

    @Override
    public void close() {
        server.close();
        page.close();
        served.close();
    }
}
