package io.zab.http.internal.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Codec;
import io.zab.http.internal.json.JsonReader;
import io.zab.recipes.Limits;
import io.zab.recipes.job.Schedule;
import io.zab.server.client.NodeClient.Answer;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the recipe routes against an in-memory cluster. Each test uses names of its own. */
@Timeout(180)
@Tag("integration")
class RecipeRoutesTest {
    private static ServedCluster cluster;
    private static OwnershipLog ownership;
    private static Path ownershipFile;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        ownershipFile = directory.resolve("ownership");
        ownership = OwnershipLog.appendingTo(ownershipFile, 1);
        cluster = new ServedCluster(3, ownership);
    }

    @AfterAll
    static void stop() throws Exception {
        cluster.close();
        ownership.close();
    }

    @Test
    void lockPassesToTheWaiterWithAHigherToken() throws Exception {
        Map<String, ?> first = ok(1, "POST /locks/pass?ttl=600000");
        assertThat(cluster.send(2, "POST /locks/pass?wait=0").status()).isEqualTo(409);
        Object waiter = queueFor(2, "/locks/pass?ttl=600000");

        assertThat(ok(1, "PUT /locks/pass/" + first.get("request")).get("token"))
                .isEqualTo(first.get("token"));
        ok(1, "DELETE /locks/pass/" + first.get("request"));

        assertThat((Long) ok(2, "PUT /locks/pass/" + waiter).get("token")).isGreaterThan((Long) first.get("token"));
        assertThat(cluster.send(1, "DELETE /locks/pass/" + first.get("request")).status())
                .isEqualTo(410);
        ok(2, "DELETE /locks/pass/" + waiter);
        assertThat(cluster.send(3, "GET /config/keys/.locks/pass").status()).isEqualTo(404);
        assertThat(Files.readAllLines(ownershipFile).stream()
                        .map(JsonReader::parseObject)
                        .filter(line -> line.get("resource").equals("lock pass"))
                        .map(line -> line.get("until") == null ? "begin" : "end"))
                .containsExactly("begin", "end", "begin", "end");
    }

    @Test
    void routesAddressANamespaceByFullNames() throws Exception {
        var carts = cluster.nodes().get(1).zab().inNamespace("carts");
        carts.lock("held").acquireBlocking();
        carts.config().put("a/b", new byte[] {'1'}).get();
        carts.job("cleanup", Schedule.every(Duration.ofDays(1))).pause().get();

        assertThat(cluster.send(2, "POST /locks/carts:held?wait=0").status()).isEqualTo(409);
        assertThat(cluster.send(2, "GET /config/keys/carts:a/b").status()).isEqualTo(200);
        assertThat(ok(2, "GET /jobs/carts%3Acleanup").get("job")).isEqualTo("carts:cleanup");
        ok(2, "DELETE /jobs/carts:cleanup");
        assertThat(cluster.send(2, "POST /queues/carts:orders", "m").status()).isEqualTo(200);
        assertThat(carts.queue("orders", Codec.strings()).stats().get().ready()).isEqualTo(1);
    }

    @Test
    void withdrawnLockRequestIsNotGranted() throws Exception {
        Object holder = ok(1, "POST /locks/withdrawn?ttl=600000").get("request");
        ok(2, "DELETE /locks/withdrawn/" + queueFor(2, "/locks/withdrawn?ttl=600000"));
        ok(1, "DELETE /locks/withdrawn/" + holder);

        assertThat(ok(3, "POST /locks/withdrawn").get("held")).isEqualTo(true);
    }

    @Test
    void lockOfASilentClientIsFreedButNotBeforeItsTtl() throws Exception {
        long sent = System.nanoTime();
        Object silent = ok(1, "POST /locks/silent?ttl=500").get("request");

        ok(2, "POST /locks/silent");

        assertThat(Duration.ofNanos(System.nanoTime() - sent)).isGreaterThan(Duration.ofMillis(500));
        assertThat(cluster.send(1, "PUT /locks/silent/" + silent).status()).isEqualTo(410);
    }

    /** Closing a node ends its session, so the cluster frees the lock while the client may still rely on it. */
    @Test
    void nextClientWaitsForTheTtlOfAClientWhoseNodeHasClosed() throws Exception {
        try (ServedCluster own = new ServedCluster(3)) {
            Map<String, ?> held = own.send(1, "POST /locks/long?ttl=600000").json();
            Object holder = held.get("request");
            long sent = System.nanoTime();
            assertThat(own.send(1, "POST /locks/short?ttl=500").status()).isEqualTo(200);

            own.nodes().stop(1);

            assertThat(own.send(1, "PUT /locks/long/" + holder).status()).isEqualTo(410);
            assertThat(own.send(2, "POST /locks/long?wait=100&timeout=50000").status())
                    .isEqualTo(409);
            assertThat(own.send(2, "POST /locks/short").status()).isEqualTo(200);
            assertThat(Duration.ofNanos(System.nanoTime() - sent)).isGreaterThan(Duration.ofMillis(500));

            assertThat(own.send(2, "GET /holds/long").json().toString()).contains("token=" + held.get("token"));
            assertThat(own.send(2, "GET /console/holds").json().toString()).contains("token=" + held.get("token"));
            assertThat(own.send(2, "DELETE /holds/long/" + held.get("token") + "?now=true")
                            .json())
                    .containsEntry("released", true);
            assertThat(own.send(2, "POST /locks/long?wait=50000&timeout=50000").status())
                    .isEqualTo(200);

            own.nodes().kill(3);
            Answer withoutQuorum = own.send(2, "POST /queues/q?timeout=50", "m");
            assertThat(withoutQuorum.status()).isEqualTo(504);
            assertThat(withoutQuorum.notApplied()).isTrue();
        }
    }

    @Test
    void forcedReleaseKeepsTheNextClientOutAndReportsForHowLong() throws Exception {
        Map<String, ?> held = ok(1, "POST /locks/forced?ttl=600000");
        String release = "POST /console/release?name=forced&seen=" + held.get("token");
        List<String> lists = List.of("GET /holds/forced", "GET /console/holds?filter=forced");
        for (String list : lists) {
            assertThat(ok(2, list).toString()).contains("lingering=false", "lingerMillis=750000");
        }

        assertThat(ok(2, release).get("lingerMillis")).hasToString("750000");

        assertThat(cluster.send(1, "PUT /locks/forced/" + held.get("request")).error())
                .contains("released by force");
        assertThat(cluster.send(3, "POST /locks/forced?wait=100&timeout=50000").status())
                .isEqualTo(409);
        for (String list : lists) {
            assertThat(ok(3, list).toString()).contains("lingering=true", "lingerMillis=750000");
        }
        assertThat(ok(2, release).get("lingerMillis")).hasToString("750000");
        assertThat(ok(2, release.replace("release", "release-now")).get("lingerMillis"))
                .hasToString("0");
        ok(3, "POST /locks/forced?wait=50000&timeout=50000");
    }

    @Test
    void releaseNowEndsACurrentHoldAndFreesItsLock() throws Exception {
        String release =
                "DELETE /holds/freed/" + ok(1, "POST /locks/freed?ttl=600000").get("token") + "?now=";

        assertThat(cluster.send(2, release + "yes").status()).isEqualTo(400);
        assertThat(ok(2, release + "true").toString()).contains("released=true", "lingerMillis=0");

        ok(3, "POST /locks/freed?ttl=600000&wait=0");
        assertThat(ok(2, release + "true").get("released")).isEqualTo(false);
    }

    /** Before version 8 of the recipes, a marker does not keep its lock taken. */
    @Test
    void nodeWaitsForAMarkerThatItFindsAfterTheGrant() throws Exception {
        byte[] ttl = "600000".getBytes(StandardCharsets.UTF_8);
        cluster.nodes().get(1).zab().config().put(".locks/leftover", ttl).get();

        assertThat(cluster.send(2, "POST /locks/leftover?wait=200000&timeout=50000")
                        .error())
                .contains("may use it for another 750000 ms");
    }

    @Test
    void messageIsDeliveredAgainUntilItIsAcknowledged() throws Exception {
        Object id = cluster.send(1, "POST /queues/again", "one").json().get("id");
        Map<String, ?> expired = ok(2, "POST /queues/again/take?lease=1&wait=50000");
        Map<String, ?> second = ok(2, "POST /queues/again/take?lease=600000&wait=50000");
        assertThat(cluster.send(2, "POST /queues/again/ack/" + expired.get("receipt"))
                        .status())
                .isEqualTo(410);
        assertThat(cluster.send(3, "POST /queues/again/ack/" + second.get("receipt"))
                        .status())
                .isEqualTo(421);
        ok(2, "POST /queues/again/extend/" + second.get("receipt") + "?lease=600000");
        ok(2, "POST /queues/again/nack/" + second.get("receipt"));

        Map<String, ?> third = ok(3, "POST /queues/again/take?lease=600000&wait=50000");
        assertThat(List.of(third.get("id"), third.get("attempt"), third.get("value")))
                .containsExactly(id, 3L, "one");
        ok(3, "POST /queues/again/ack/" + third.get("receipt"));
        assertThat(ok(1, "POST /queues/again/take").get("id")).isNull();
        assertThat(ok(1, "GET /queues/again").values()).allMatch(Long.valueOf(0)::equals);
    }

    @Test
    void valuesAreLimitedBySize() throws Exception {
        String largest = "x".repeat(Limits.VALUE_BYTES - 4);
        assertThat(cluster.send(1, "POST /queues/large", largest).status()).isEqualTo(200);
        assertThat(cluster.send(1, "POST /queues/large", largest + "x").status())
                .isEqualTo(413);
        assertThat(cluster.send(1, "PUT /config/keys/large", largest + "xxxxx").status())
                .isEqualTo(413);
    }

    @Test
    void streamedResetArrivesWholeAndALargerOneIsRefused() throws Exception {
        String value = "\"[]".repeat(87_375);
        for (int i = 0; i < 4; i++) {
            cluster.send(1, "PUT /config/keys/long/" + i, value);
        }

        Answer reset = cluster.send(2, "GET /config/watch?prefix=long/");
        assertThat(reset.objects("entries")).hasSize(4).allMatch(entry -> value.equals(entry.get("value")));

        cluster.send(1, "PUT /config/keys/long/4", "x".repeat(100));
        assertThat(cluster.send(2, "GET /config/watch?prefix=long/").status()).isEqualTo(413);
        assertThat(cluster.send(2, "GET /config/keys?prefix=long/").json()).containsEntry("more", true);
    }

    @Test
    void watchReturnsAResetAndThenEachRevisionOnce() throws Exception {
        cluster.send(1, "PUT /config/keys/watched/a", "1");
        Answer reset = cluster.send(2, "GET /config/watch?prefix=watched/");
        assertThat(reset.json()).containsEntry("reset", true);
        assertThat(reset.objects("entries"))
                .singleElement()
                .matches(entry -> entry.get("value").equals("1"));
        cluster.send(1, "PUT /config/keys/unwatched", "2");
        cluster.send(1, "PUT /config/keys/watched/b", "3");
        ok(1, "DELETE /config/keys/watched/a");

        String after = "GET /config/watch?prefix=watched/&after=";
        Answer put = cluster.send(3, after + reset.json().get("revision"));
        Answer deleted = cluster.send(1, after + put.json().get("revision"));
        Answer quiet = cluster.send(2, after + deleted.json().get("revision") + "&wait=100");

        assertThat(put.objects("entries"))
                .singleElement()
                .matches(entry -> entry.get("key").equals("watched/b"));
        assertThat(deleted.objects("entries")).singleElement().matches(entry -> entry.containsKey("deleted"));
        assertThat(quiet.objects("entries")).isEmpty();
        assertThat(quiet.json().get("revision")).isEqualTo(deleted.json().get("revision"));
    }

    @Test
    void longPollsAreBoundedAndBlockNeitherTheStoreNorARenewal() throws Exception {
        Object holder = ok(3, "POST /locks/polled?ttl=600000").get("request");
        Object revision = ok(3, "GET /config/watch?prefix=polled").get("revision");
        String watch = "GET /config/watch?prefix=polled&after=" + revision;
        List<Socket> clients = new ArrayList<>();
        try {
            cluster.nodes().await("the node rejects a further poll", Duration.ofSeconds(50), () -> {
                // Batches stay below the server's accept backlog.
                for (int i = 0; i < 40; i++) {
                    Socket socket =
                            new Socket(cluster.url(3).getHost(), cluster.url(3).getPort());
                    clients.add(socket);
                    socket.getOutputStream()
                            .write((watch + "&wait=60000&timeout=50000 HTTP/1.1\r\nHost: node\r\n\r\n")
                                    .getBytes(StandardCharsets.UTF_8));
                }
                return cluster.send(3, "POST /queues/polled/take").status() == 503;
            });
            assertThat(clients.size()).isGreaterThanOrEqualTo(LongPolls.MAX);

            assertThat(cluster.send(3, "PUT /kv/a", "one").status()).isEqualTo(200);
            assertThat(cluster.send(3, "GET /kv/a").text()).isEqualTo("one");
            ok(3, "PUT /locks/polled/" + holder);
        } finally {
            cluster.send(3, "PUT /config/keys/polled", "ends the polls");
            for (Socket socket : clients) {
                socket.setSoTimeout(60_000);
                socket.getInputStream().read();
                socket.close();
            }
        }
    }

    @Test
    void carriesTheLongestMessageAndRejectsALongerOne() throws Exception {
        String longest = "\u0001".repeat(RecipeRoutes.MESSAGE_BYTES_MAX);

        assertThat(cluster.send(1, "POST /queues/escaped", longest + "x").error())
                .contains("at most 262140 bytes");
        assertThat(cluster.send(1, "POST /queues/escaped", longest).status()).isEqualTo(200);
        assertThat(ok(2, "POST /queues/escaped/take?wait=50000").get("value")).isEqualTo(longest);
    }

    @Test
    void itemsMoveWhenAWorkerIsDrainedOrNotRenewed() throws Exception {
        Object first = ok(1, "POST /work/moving/workers?ttl=600000").get("worker");
        ok(3, "PUT /work/moving/items/a%2Fb?weight=3");
        cluster.nodes()
                .await(() -> !cluster.send(1, "PUT /work/moving/workers/" + first)
                        .objects("items")
                        .isEmpty());
        Object second = ok(2, "POST /work/moving/workers?ttl=600000").get("worker");

        ok(1, "DELETE /work/moving/workers/" + first);
        cluster.nodes().await(() -> Long.valueOf(2).equals(owner("moving")));

        Object silent = ok(3, "POST /work/moving/workers?ttl=500").get("worker");
        ok(2, "DELETE /work/moving/workers/" + second);
        ok(1, "DELETE /work/moving/items/a%2Fb");
        // A group without items and workers frees its name.
        cluster.nodes().await(() -> cluster.send(1, "GET /queues/moving").status() == 200);
        assertThat(cluster.send(3, "PUT /work/moving/workers/" + silent).status())
                .isEqualTo(410);
    }

    private static Object owner(String group) throws Exception {
        return cluster.send(1, "GET /work/" + group).objects("items").get(0).get("owner");
    }

    @Test
    void nameOfAnotherKindIsAConflict() throws Exception {
        cluster.send(1, "POST /queues/taken", "m");
        for (String request : List.of("POST /locks/taken", "PUT /work/taken/items/a", "POST /work/taken/workers")) {
            Answer answer = cluster.send(2, request);
            assertThat(answer.status()).as(request).isEqualTo(409);
            assertThat(answer.notApplied()).isTrue();
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            POST /locks/                           | 400 | lock name must have 1 to 512 bytes
            POST /locks/%FF                        | 400 | not valid UTF-8
            POST /locks/a?ttl=499                  | 400 | from 500 to 600000
            POST /locks/a?wait=soon                | 400 | wait is "soon"
            PUT /locks/a/mine                      | 400 | not a valid lock request
            PUT /locks/a/1-0123456789abcdef        | 410 | has expired
            PUT /locks/a/2-0123456789abcdef        | 421 | belongs to node 2
            GET /locks/a                           | 405 | allowed: POST
            GET /locks                             | 404 | /locks/{name}
            POST /queues/a?priority=9999999999     | 400 | priority is
            POST /queues/a/take?lease=0            | 400 | lease is "0"
            POST /queues/a/take?wait=60001         | 400 | from 0 to 60000
            POST /queues/a/dead/7                  | 404 | no dead letter 7
            DELETE /queues/a/dead/x                | 400 | The id is "x"
            PUT /config/keys/a?ifrevision=0        | 400 | Unknown parameter "ifrevision"
            PUT /config/keys/a?ifRevision=5        | 412 | Condition failed
            DELETE /config/keys/.locks/a           | 400 | belong to the lock routes
            POST /config/rollback/a                | 400 | "to" is missing
            POST /config/rollback/a?to=5           | 404 | has no revision 5
            GET /config/keys/a?timeout=0           | 400 | timeout is "0"
            PUT /work/a/items/b?weight=0           | 400 | weight is "0"
            POST /work/a/workers?capacity=-1       | 400 | capacity is "-1"
            """)
    void badRequestIsRejectedWithAReason(String request, int status, String reason) throws Exception {
        Answer answer = cluster.send(1, request);

        assertThat(answer.status()).isEqualTo(status);
        assertThat(answer.error()).contains(reason);
    }

    /** Returns a request that waits for a busy lock. The short timeout may also expire before the request is made. */
    private static Object queueFor(int node, String path) throws Exception {
        for (int timeout = 50; ; timeout *= 2) {
            Answer answer = cluster.send(node, "POST " + path + "&timeout=" + timeout);
            if (answer.status() != 504) {
                assertThat(answer.status()).as(answer.text()).isEqualTo(202);
                return answer.json().get("request");
            }
        }
    }

    private static Map<String, ?> ok(int node, String request) throws Exception {
        Answer answer = cluster.send(node, request);
        assertThat(answer.status()).as("%s: %s", request, answer.text()).isEqualTo(200);
        return answer.json();
    }
}
