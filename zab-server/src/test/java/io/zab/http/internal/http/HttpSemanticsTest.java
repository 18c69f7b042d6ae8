package io.zab.http.internal.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.DeadlinePassedException;
import io.zab.http.internal.http.RawClient.Reply;
import io.zab.http.internal.json.JsonReader;
import io.zab.server.kv.Condition;
import io.zab.server.kv.FakeNode;
import io.zab.server.kv.KvCommand;
import io.zab.server.kv.KvStore;
import io.zab.server.kv.StoreRoutes;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests HEAD, conditions and unusual requests. The key {@code a} starts with the value "one" at zxid 3:17. */
@Tag("integration")
class HttpSemanticsTest {
    private final KvStore store = new KvStore();
    private final FakeNode node = new FakeNode(store);
    private HttpServer server;
    private RawClient client;

    @BeforeEach
    void serve() throws IOException {
        server = HttpServer.at(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        Routes broken = Routes.get("/broken", Need.READ, _ -> {
            throw new IllegalStateException("a bug in a route");
        });
        server.serve(broken.or(StoreRoutes.of(node, store)));
        client = new RawClient(server.address().getPort());
        client.put("/kv/a", "one");
    }

    @AfterEach
    void close() throws IOException {
        client.close();
        server.close();
    }

    @Test
    void headHasTheHeadersOfGetAndNoBody() throws IOException {
        assertThat(client.ask("HEAD /kv/a").headers())
                .containsEntry("Content-Length", "3")
                .containsEntry("ETag", "\"3:17\"");
        assertThat(client.ask("HEAD /kv/b").status()).isEqualTo(404);
        assertThat(client.ask("HEAD /status").status()).isEqualTo(200);
        assertThat(client.ask("HEAD /entries").headers()).doesNotContainKey("Content-Length");

        // Any body above would corrupt this response on the same connection.
        assertThat(client.ask("POST /kv/a").headers()).containsEntry("Allow", "GET, PUT, DELETE, HEAD");
    }

    @Test
    void getWithIfNoneMatchIs304ForAListedVersion() throws IOException {
        for (String tags : new String[] {"\"3:17\"", "3:17", "W/\"3:17\"", "\"other\", \"3:17\"", "*"}) {
            Reply reply = client.ask("GET /kv/a", "If-None-Match: " + tags);

            assertThat(reply.status()).as(tags).isEqualTo(304);
            assertThat(reply.headers()).containsEntry("ETag", "\"3:17\"");
        }
        assertThat(client.ask("HEAD /kv/a", "If-None-Match: 3:17").status()).isEqualTo(304);
        assertThat(client.ask("GET /kv/a", "If-None-Match: \"3:1\", \"x\"").body())
                .isEqualTo("one");
        assertThat(client.ask("GET /kv/b", "If-None-Match: *").status()).isEqualTo(404);
    }

    @Test
    void getWithIfMatchIs412ForAnotherVersion() throws IOException {
        assertThat(client.ask("GET /kv/a", "If-Match: \"3:1\", \"3:17\"").body())
                .isEqualTo("one");
        assertThat(client.ask("GET /kv/a", "If-Match: W/\"3:17\"").status()).isEqualTo(412);
        assertThat(client.ask("GET /kv/a", "If-Match: 3:1", "If-None-Match: *").status())
                .isEqualTo(412);
    }

    @Test
    void ifMatchAnyRequiresThatTheKeyExists() throws IOException {
        assertThat(client.put("/kv/b", "two", "If-Match: *").body()).isEqualTo("{\"zxid\":null}\n");
        assertThat(client.ask("DELETE /kv/b", "If-Match: *").status()).isEqualTo(412);
        assertThat(store.state().get("b")).isNull();

        assertThat(client.put("/kv/a", "two", "If-Match: *").status()).isEqualTo(200);
        assertThat(client.ask("GET /kv/a").body()).isEqualTo("two");
        assertThat(client.ask("DELETE /kv/a", "If-Match: *").body()).contains("\"existed\":true");
    }

    @Test
    void ifMatchListAcceptsAnyStrongTagOfIt() throws IOException {
        assertThat(client.put("/kv/a", "two", "If-Match: \"3:1\", \"3:2\"").body())
                .isEqualTo("{\"zxid\":\"3:17\"}\n");
        assertThat(client.put("/kv/a", "two", "If-Match: W/\"3:17\"").status()).isEqualTo(412);
        assertThat(client.put("/kv/a", "two", "If-Match: \"3:1\",, \"3:17\"").status())
                .isEqualTo(200);
        assertThat(client.ask("DELETE /kv/a", "If-Match: 3:1", "if-match: 3:18").body())
                .contains("\"existed\":true");
    }

    @Test
    void invalidIfMatchIs400() throws IOException {
        for (String tags : new String[] {"", ",", "*, 3:17", "3:17, soon"}) {
            assertThat(client.put("/kv/a", "two", "If-Match: " + tags).status())
                    .as(tags)
                    .isEqualTo(400);
        }
        assertThat(node.proposals()).isEqualTo(1);
    }

    @Test
    void ifMatchAnyRetriesAfterARivalWrite() throws IOException {
        node.interleave(rivalPut(), rivalPut());

        assertThat(client.put("/kv/a", "mine", "If-Match: *").status()).isEqualTo(200);
        assertThat(client.ask("GET /kv/a").body()).isEqualTo("mine");
    }

    @Test
    void ifMatchAnyDoesNotRecreateAKeyDeletedByARival() throws IOException {
        node.interleave(new KvCommand.Delete("a", new Condition.Always()));

        assertThat(client.put("/kv/a", "mine", "If-Match: *").status()).isEqualTo(412);
        assertThat(store.state().get("a")).isNull();
    }

    @Test
    void ifMatchListDoesNotOverwriteAnUnlistedRivalWrite() throws IOException {
        node.interleave(rivalPut());

        assertThat(client.put("/kv/a", "mine", "If-Match: 3:1, 3:17").body()).isEqualTo("{\"zxid\":\"3:18\"}\n");
        assertThat(client.ask("GET /kv/a").body()).isEqualTo("rival");
    }

    private static KvCommand rivalPut() {
        return new KvCommand.Put("a", new byte[] {'r', 'i', 'v', 'a', 'l'}, new Condition.Always());
    }

    @Test
    void putWithContentRangeIsRejectedAndKeepsTheValue() throws IOException {
        Reply reply = client.put("/kv/a", "N", "Content-Range: bytes 1-1/3");

        assertThat(reply.status()).isEqualTo(400);
        assertThat(reply.body()).contains("Content-Range", "not_applied");
        assertThat(node.proposals()).isEqualTo(1);
    }

    @Test
    void pathsAreNotNormalized() throws IOException {
        String[] paths = {
            "%00", "..", "../../x", "%2E%2E/%2e%2e/y", "a//b", "a;b=c", "%25", "%2520", "%20.", "%5C", "a/."
        };
        for (String path : paths) {
            assertThat(client.put("/kv/" + path, path).status()).as(path).isEqualTo(200);
            assertThat(store.state().get(Keys.decode(path)).value()).asString().isEqualTo(path);
        }
    }

    @Test
    void malformedRequestGetsAJsonError() throws IOException {
        Reply reply = client.ask("PUT /kv/a", "Content-Length: many");

        assertThat(reply.status()).isEqualTo(400);
        assertThat(JsonReader.parseObject(reply.body())).containsOnlyKeys("error");
    }

    @Test
    void routeThatThrowsGets500() throws IOException {
        assertThat(client.ask("GET /broken").status()).isEqualTo(500);
        assertThat(client.ask("GET /kv/a").body()).isEqualTo("one");
    }

    @Test
    void healthRoutesGiveAStatusAndAReasonWithoutAQuorum() throws IOException {
        node.failWith(new DeadlinePassedException("no leader"));

        assertThat(client.ask("GET /health/live").body())
                .isEqualTo("{\"ok\":true,\"reason\":\"the node is running\"}\n");
        assertThat(client.ask("GET /health/ready").status()).isEqualTo(200);
        Reply restart = client.ask("GET /health/safe-to-restart");
        assertThat(restart.status()).isEqualTo(503);
        assertThat(JsonReader.parseObject(restart.body()))
                .containsEntry("ok", false)
                .containsEntry("reason", node.health().safeToRestart().reason());
    }
}
