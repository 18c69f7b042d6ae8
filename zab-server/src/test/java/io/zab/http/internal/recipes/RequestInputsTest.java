package io.zab.http.internal.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.http.internal.http.RawClient;
import java.io.IOException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks how the routes read a query, and that a write ignores nothing that it carries. */
@Tag("integration")
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RequestInputsTest {
    private ServedCluster cluster;

    @BeforeAll
    void start() throws Exception {
        cluster = new ServedCluster(1);
        RawClient.await(
                "the recipes", () -> cluster.nodes().get(1).zab().mount().activeVersion() > 0);
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    private RawClient.Reply send(String request, String header, String body) throws IOException {
        String target = request + (request.contains("?") ? "&" : "?") + "timeout=50000";
        try (RawClient client = new RawClient(cluster.url(1).getPort())) {
            return client.head(target, "Content-Length: " + body.length(), header.isEmpty() ? "Accept: */*" : header)
                    .write(body)
                    .read();
        }
    }

    private String ok(String request, String body) throws IOException {
        RawClient.Reply reply = send(request, "", body);
        assertThat(reply.status()).as(reply.body()).isEqualTo(200);
        return reply.body();
    }

    @Test
    void plusIsASpaceInAQueryButNotInAPath() throws Exception {
        ok("PUT /config/keys/New%20York", "1");
        ok("PUT /config/keys/New+York", "2");

        for (String prefix : new String[] {"New+Y", "New%20Y"}) {
            assertThat(ok("GET /config/keys?prefix=" + prefix, ""))
                    .contains("New York")
                    .doesNotContain("New+York");
        }
        assertThat(ok("GET /config/keys?prefix=New%2BY", ""))
                .contains("New+York")
                .doesNotContain("New York");
        assertThat(ok("GET /config/keys?prefix=New&after=New+A", "")).contains("New York", "New+York");
    }

    @Test
    void queryIsDecodedOnlyOnce() throws Exception {
        ok("POST /console/set?name=a%2520b/./%00%26&seen=0", "1");

        assertThat(ok("GET /config/keys/a%2520b%2F.%2F%00%26", "")).contains("\"value\":\"1\"");
    }

    @Test
    void namesAndNumbersOfAQueryAreDecodedToo() throws Exception {
        assertThat(ok("POST /queues/decoded?%70riority=%2D1", "x")).contains("\"id\"");
    }

    @ParameterizedTest
    @ValueSource(strings = {"%2B", "+"})
    void offsetOfATimeKeepsItsSign(String plus) throws Exception {
        assertThat(ok("POST /queues/later?at=2020-01-31T09:00:00" + plus + "01:00", "x"))
                .contains("\"id\"");
    }

    @ParameterizedTest
    @ValueSource(strings = {"%", "%2", "%zz", "%FF", "%C3", "a%C3b", "\u00ff"})
    void queryThatIsNotEncodedUtf8IsRefused(String name) throws Exception {
        assertThat(send("POST /console/set?seen=0&name=" + name, "", "1").status())
                .isEqualTo(400);
    }

    @ParameterizedTest
    @CsvSource({
        "PUT /config/keys/a, If-None-Match: *, second, ifRevision",
        "PUT /config/keys/a, If-Match: 1, second, ifRevision",
        "DELETE /config/keys/a, If-Match: 1, '', ifRevision",
        "PUT /config/keys/a?ifRevision=0&ifRevision=1, '', second, ifRevision",
        "DELETE /config/keys/a, '', ifRevision=1, body",
        "PUT /kv/a?ifRevision=0, '', second, If-Match",
        "DELETE /kv/a?ifRevision=1, '', '', If-Match",
        "DELETE /kv/a, '', ifRevision=1, body",
        "PUT /kv/a, 'If-Unmodified-Since: Sat, 29 Oct 1994 19:43:31 GMT', second, If-Unmodified-Since",
        "POST /queues/q, If-None-Match: *, x, If-None-Match",
        "POST /locks/l, '', ttl=2000, body",
        "POST /console/pause?name=j&seen=1, '', '', seen",
        "POST /console/budget?seen=1, '', default, seen",
        "POST /console/set?name=b&seen=0&to=1, '', x, to",
        "POST /console/redrive?name=q&seen=1, '', x, body",
        "POST /replicas/compare?node=1, '', '', node",
        "POST /replicas/snapshot, If-Match: 1, '', If-Match",
        "POST /replicas/repair?node=1&from=2&force=yes, '', '', force",
        "POST /upgrade/finish?dryRun=true, '', '', dryRun"
    })
    void writeThatCarriesSomethingUnusedIsRefused(String request, String header, String body, String named)
            throws Exception {
        ok("PUT /kv/a", "first");
        ok("PUT /config/keys/a", "first");

        RawClient.Reply reply = send(request, header, body);

        assertThat(reply.status()).as(reply.body()).isEqualTo(400);
        assertThat(reply.body()).contains(named, "not_applied");
        assertThat(ok("GET /kv/a", "")).isEqualTo("first");
        assertThat(ok("GET /config/keys/a", "")).contains("first");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "{}", "\n"})
    void writeWithoutAValueAcceptsABodyThatSaysNothing(String body) throws Exception {
        assertThat(ok("PUT /work/g/items/i?&weight=2", body)).contains("\"weight\":2");
    }

    @Test
    void readsStillAcceptTheHeadersAndParametersOfCaches() throws Exception {
        ok("PUT /kv/c", "1");

        assertThat(ok("GET /kv/c?_=1&_=2", "")).isEqualTo("1");
        assertThat(send("GET /config/keys", "If-None-Match: \"1\"", "").status())
                .isEqualTo(200);
    }
}
