package io.zab.http.internal.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.ZabNode;
import io.zab.http.internal.admin.BackupRoute;
import io.zab.http.internal.admin.LeaderRoute;
import io.zab.http.internal.admin.MembersRoute;
import io.zab.http.internal.admin.MetricsRoute;
import io.zab.http.internal.admin.ReplicasRoute;
import io.zab.http.internal.admin.UpgradeRoute;
import io.zab.http.internal.http.HttpServer;
import io.zab.http.internal.http.RawClient;
import io.zab.http.internal.http.Request;
import io.zab.http.internal.http.Response;
import io.zab.http.internal.http.Routes;
import io.zab.http.internal.page.NodePage;
import io.zab.http.internal.recipes.ServedCluster;
import io.zab.http.internal.records.RecordRoutes;
import io.zab.server.kv.StoreRoutes;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.yaml.snakeyaml.Yaml;

/** Puts the gate, with a node's table of routes, before a handler that accepts everything. */
@Tag("integration")
class TokenGateTest {
    private static final List<String> RIGHTS = List.of("read", "write", "admin");

    /** A method and paths, and the rights of which each suffices. */
    private static final String EXPECTED = """
            GET /health/live /health/started /health/ready /health/safe-to-restart / /live/icon.svg /live/page.css /live/uplot.css | open
            GET /live/page.js /live/dom.js /live/token.js /live/nodes.js /live/members.js /live/charts.js | open
            GET /live/failover.js /live/recipes.js /live/zookeeper.js /live/uplot.js | open
            GET /status /members /metrics /holds/a | read admin
            GET /live/state /live/members /live/report /live/upgrade | read admin
            GET /records | read admin
            GET /records/a /records/a/b | record
            POST /records/a | record
            GET /kv/a/b /kv/ /dump /entries | read
            GET /jobs /jobs/a /queues/a /queues/a/dead /work/a | read
            GET /config/keys /config/watch /config/keys/a/b /config/history/a/b | read
            HEAD /kv/../health/live | read
            PUT /kv/a /locks/a/b /config/keys/a/b /work/a/items/b | write
            PUT /work/a/workers/b | all
            DELETE /kv/a /locks/a/b /config/keys/a/b /work/a/items/b /work/a/workers/b | write
            DELETE /jobs/a /jobs/runs /queues/a/dead/1 | write
            POST /locks/a /jobs/a/trigger /jobs/a/pause /jobs/a/resume /config/rollback/a/b | write
            POST /queues/take /queues/a/ack/b /queues/a/nack/b /queues/a/extend/b /queues/a/dead/1 | write
            POST /queues/a/take /work/a/workers | all
            GET /live/console.js /live/views.js /live/memory.js /live/dialog.js /live/actions.js /live/focus.js | open
            GET /live/records.js /live/entries.js /live/json.js /live/diff.js | open
            POST /console/retry /console/redrive-all /console/discard-all | write
            GET /console/jobs /console/purge/counters | read
            POST /console/purge/counters | admin
            POST /console/budget /console/quota | admin
            POST /console/trigger /console/pause /console/resume /console/remove | write
            POST /console/redrive /console/discard /console/set /console/rollback /console/delete | write
            POST /console/end /console/release /console/release-now | admin
            POST /members /leader /backup /replicas/compare /replicas/repair /replicas/snapshot /upgrade/finish | admin
            DELETE /holds/a/1 /jobs/a/runs/1 /jobs//runs/ | admin
            """;

    private record Case(String method, String path, String allowed) {}

    private static HttpServer server;
    private static ServedCluster cluster;
    private static NodePage page;
    private static Routes routes;

    @BeforeAll
    static void start(@TempDir Path temporary) throws IOException {
        Tokens tokens = new Tokens("0123456789abcdef-all read,write,admin,record=a:read,record=a:write\n"
                + RIGHTS.stream()
                        .map(right -> "0123456789abcdef-" + right + " " + right)
                        .collect(Collectors.joining("\n")));
        server = HttpServer.at(new InetSocketAddress("127.0.0.1", 0));
        cluster = new ServedCluster(1);
        ZabNode node = cluster.nodes().node(1);
        page = new NodePage(node, cluster.nodes().get(1).zab());
        routes = BackupRoute.of(node, temporary)
                .or(new MembersRoute(node, false))
                .or(new LeaderRoute(node))
                .or(new ReplicasRoute(node))
                .or(new UpgradeRoute(node))
                .or(new RecordRoutes(node))
                .or(page.routes())
                .or(new MetricsRoute(node, server, () -> {}))
                .or(cluster.recipes(1))
                .or(StoreRoutes.of(node, cluster.nodes().get(1).store()));
        Routes accepting = (_, _) -> CompletableFuture.completedFuture(Response.json(200, "served"));
        server.serve(accepting.or(routes), new TokenGate(() -> tokens));
    }

    @AfterAll
    static void stop() {
        server.close();
        page.close();
        cluster.close();
    }

    private static int status(String request, String token) throws IOException {
        try (RawClient client = new RawClient(server.address().getPort())) {
            return client.head(request, "Authorization: bearer 0123456789abcdef-" + token)
                    .readHead()
                    .status();
        }
    }

    static Stream<Case> cases() {
        return EXPECTED.lines().map(line -> line.split(" \\| ", -1)).flatMap(row -> {
            String[] words = row[0].split(" ", -1);
            return Stream.of(words).skip(1).map(path -> new Case(words[0], path, row[1]));
        });
    }

    @ParameterizedTest
    @MethodSource("cases")
    void routeNeedsItsRight(Case route) throws IOException {
        String request = route.method() + " " + route.path();
        boolean open = route.allowed().equals("open");
        assertThat(status(request, "unknown")).isEqualTo(open ? 200 : 401);
        assertThat(status(request, "all")).isEqualTo(200);
        for (String right : RIGHTS) {
            assertThat(status(request, right))
                    .as(right)
                    .isEqualTo(open || route.allowed().contains(right) ? 200 : 403);
        }
    }

    @ParameterizedTest
    @MethodSource("cases")
    void nodeWithoutTokensRefusesRemoteClientOnlyTheRoutesOfAdministratorsAndEntries(Case route) throws Exception {
        // The invalid timeout keeps the handlers from waiting.
        Request remote = new Request(route.method(), route.path(), Map.of("timeout", "0"), null, null, new byte[0]);

        int status =
                routes.handle(remote, Runnable::run).get(60, TimeUnit.SECONDS).status();

        assertThat(status == 403).isEqualTo(route.allowed().matches("admin|record"));
    }

    @Test
    void everyDeclaredRouteHasAnExpectedRight() {
        assertThat(routes.table())
                .allMatch(route ->
                        cases().anyMatch(one -> one.method().equals(route.method()) && route.matches(one.path())));
    }

    @Test
    void openApiFileHasExactlyTheRoutesAndTheirRights() throws IOException {
        Map<String, Map<String, Map<String, Map<String, Object>>>> file =
                new Yaml().load(Files.readString(Path.of("../docs/reference/openapi.yaml")));
        List<String> described = new ArrayList<>();
        file.get("paths")
                .forEach((path, methods) -> methods.forEach(
                        (method, operation) -> described.add(method + " " + path + " " + operation.get("x-right"))));

        assertThat(routes.table())
                .filteredOn(route -> !route.path().matches("/|/live/.*"))
                .map(route -> (route.method() + " " + route.path() + " " + route.need()).toLowerCase(Locale.ROOT))
                .containsExactlyInAnyOrderElementsOf(described);
    }

    @Test
    void everyReleasedRouteHasARight() throws IOException {
        List<String> released = Files.readAllLines(Path.of("../compatibility/names/routes.txt"));

        assertThat(released).isNotEmpty();
        for (String route : released) {
            assertThat(status(route.replaceAll("\\{\\w*}", "a"), "all"))
                    .as(route)
                    .isEqualTo(200);
        }
    }

    @Test
    void routeWithoutARightIsNotServed() throws IOException {
        assertThat(status("GET /new", "all")).isEqualTo(404);
        assertThat(status("GET /health/new", "unknown")).isEqualTo(401);
        assertThat(status("DELETE /queues/a", "all")).isEqualTo(405);
    }

    @Test
    void healthRoutesAndThePagesFilesAreOpen() throws IOException {
        for (String path : List.of("/health/live", "/health/ready", "/health/safe-to-restart", "/", "/live/page.js")) {
            assertThat(status("GET " + path, "unknown")).as(path).isEqualTo(200);
        }
    }

    @Test
    void rejectsAWriteBeforeItsBodyArrives() throws IOException {
        try (RawClient client = new RawClient(server.address().getPort())) {
            RawClient.Reply reply =
                    client.head("PUT /kv/a", "Content-Length: 1000000").read();

            assertThat(reply.status()).isEqualTo(401);
            assertThat(reply.headers()).containsValue("Bearer realm=\"zab\"");
            assertThat(reply.body()).contains("not_applied");
        }
    }
}
