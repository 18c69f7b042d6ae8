package io.zab.http.internal.recipes;

import io.zab.http.internal.admin.BackupRoute;
import io.zab.http.internal.admin.LeaderRoute;
import io.zab.http.internal.admin.MembersRoute;
import io.zab.http.internal.admin.ReplicasRoute;
import io.zab.http.internal.admin.UpgradeRoute;
import io.zab.http.internal.http.HttpServer;
import io.zab.recipes.Coordination;
import io.zab.recipes.CoordinationOptions;
import io.zab.server.client.NodeClient;
import io.zab.server.client.NodeClient.Answer;
import io.zab.server.kv.KvStore;
import io.zab.server.kv.StoreRoutes;
import io.zab.testkit.cluster.TestCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** An in-memory cluster whose nodes serve the example's HTTP routes. */
public final class ServedCluster implements AutoCloseable {
    public static final Duration DEADLINE = Duration.ofSeconds(60);

    /** What one node runs. */
    public record Parts(KvStore store, Coordination zab) {}

    private final NodeClient client = new NodeClient();
    private final TestCluster<Parts> cluster;
    private final List<HttpServer> servers = new ArrayList<>();
    private final List<RecipeRoutes> routes = new ArrayList<>();

    public ServedCluster(int size) throws IOException {
        this(size, OwnershipLog.disabled());
    }

    ServedCluster(int size, OwnershipLog ownership) throws IOException {
        cluster = TestCluster.start(size, builder -> {
            // The long lease keeps sessions alive on a starved machine.
            Parts parts = new Parts(
                    new KvStore(),
                    Coordination.create(CoordinationOptions.defaults().lease(DEADLINE)));
            builder.stateMachine(parts.store()).mount(parts.zab().mount()).proposeTimeout(DEADLINE);
            return parts;
        });
        for (int id : cluster.ids()) {
            HttpServer server = HttpServer.at(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            RecipeRoutes recipes =
                    new RecipeRoutes(cluster.node(id), cluster.get(id).zab(), ownership, server.timer());
            server.serve(recipes.or(new LeaderRoute(cluster.node(id)))
                    .or(new MembersRoute(cluster.node(id), true))
                    .or(new ReplicasRoute(cluster.node(id)))
                    .or(new UpgradeRoute(cluster.node(id)))
                    .or(BackupRoute.of(cluster.node(id), Path.of("target")))
                    .or(StoreRoutes.of(cluster.node(id), cluster.get(id).store())));
            routes.add(recipes);
            servers.add(server);
        }
    }

    public TestCluster<Parts> nodes() {
        return cluster;
    }

    public RecipeRoutes recipes(int id) {
        return routes.get(id - 1);
    }

    public NodeClient client() {
        return client;
    }

    public URI url(int id) {
        return URI.create("http://127.0.0.1:" + servers.get(id - 1).address().getPort());
    }

    /** Sends a request such as {@code "GET /work/a"}, with a generous timeout unless it has one. */
    public Answer send(int id, String request) throws IOException, InterruptedException {
        return send(id, request, "");
    }

    public Answer send(int id, String request, String body) throws IOException, InterruptedException {
        String[] parts = request.split(" ", 2);
        String timeout = request.contains("timeout=") ? "" : (request.contains("?") ? "&" : "?") + "timeout=50000";
        return client.send(url(id), parts[0], parts[1] + timeout, body.getBytes(StandardCharsets.UTF_8), DEADLINE);
    }

    @Override
    public void close() {
        cluster.close();
        servers.forEach(HttpServer::close);
    }
}
