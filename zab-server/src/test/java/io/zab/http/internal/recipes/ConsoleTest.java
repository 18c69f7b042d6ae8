package io.zab.http.internal.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Codec;
import io.zab.http.internal.http.RawClient;
import io.zab.recipes.Coordination;
import io.zab.recipes.Hold;
import io.zab.recipes.config.TextCodecs;
import io.zab.recipes.job.Schedule;
import io.zab.recipes.queue.QueueStats;
import io.zab.recipes.queue.WorkQueue;
import io.zab.server.cli.CommandRun;
import io.zab.server.program.ExitStatus;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Uses the console's routes and commands. */
@Tag("integration")
class ConsoleTest {
    private static ServedCluster cluster;
    private static Coordination zab;

    @BeforeAll
    static void start() throws IOException {
        cluster = new ServedCluster(1);
        zab = cluster.nodes().get(1).zab();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static int post(String action, String body) throws Exception {
        return cluster.send(1, "POST /console/" + action, body).status();
    }

    private static String command(int status, String line) throws Exception {
        return CommandRun.expect(status, (Object[]) (line + " --timeout 60000 --server " + cluster.url(1)).split(" "))
                .out();
    }

    @Test
    void staleTokenReleasesNoNewerHold() throws Exception {
        Hold old = zab.lock("..").acquireBlocking();
        old.close();
        Hold newer = zab.lock("..").acquireBlocking();
        assertThat(post("release?name=..&seen=" + old.token(), "")).isEqualTo(412);
        assertThat(command(0, "holds all --filter ..")).startsWith("..\t" + newer.token() + "\t1\t");
        assertThat(post("release?name=..&seen=" + newer.token(), "")).isEqualTo(200);
        assertThat(newer.isValid()).isFalse();
    }

    @Test
    void settingKeepsItsEncodingAndNeedsItsCurrentRevision() throws Exception {
        long first = zab.config().put("a/b", Codec.strings().encode("one")).get();
        assertThat(post("set?name=a/b", "blind")).isEqualTo(400);
        assertThat(post("set?name=a/b&seen=" + first, "second")).isEqualTo(200);
        assertThat(post("set?name=a/b&seen=" + first, "stale")).isEqualTo(412);
        assertThat(post("rollback?name=a/b&to=" + first + "&seen=" + first, "")).isEqualTo(412);
        assertThat(zab.config().get("a/b").get().orElseThrow().value(Codec.strings()))
                .isEqualTo("second");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void deletedSettingIsAddedInItsEarlierEncoding(boolean prefixed) throws Exception {
        Codec<String> codec = prefixed ? Codec.strings() : TextCodecs.strings();
        String key = "again/" + prefixed;
        zab.config().as(codec).put(key, "one").get();
        zab.config().delete(key).get();

        assertThat(post("set?name=" + key + "&seen=0", "two")).isEqualTo(200);

        assertThat(zab.config().get(key).get().orElseThrow().value()).isEqualTo(codec.encode("two"));
    }

    @Test
    void putCommandKeepsTheEncodingOfAnExistingOrDeletedSetting() throws Exception {
        var motd = zab.config().setting("motd", Codec.strings(), "default");
        zab.config().as(Codec.strings()).put("motd", "").get();

        command(0, "config put motd two");
        assertThat(motd.get()).isEqualTo("two");
        command(0, "config delete motd --yes");
        command(0, "config put motd three");
        assertThat(motd.get()).isEqualTo("three");
    }

    @Test
    void putCommandServesAServiceThatHasMovedToTextCodecs() throws Exception {
        zab.config().as(Codec.strings()).put("moved", "ten").get();

        command(0, "config put moved 10");

        assertThat(zab.config().setting("moved", TextCodecs.longs(), 0L).get()).isEqualTo(10);
    }

    @Test
    void putStoresEncodedValuesAndOctetStreamsAsTheyAre() throws Exception {
        zab.config().as(Codec.strings()).put("exact", "one").get();

        cluster.send(1, "PUT /config/keys/exact", "\0\0\0\3two");
        assertThat(zab.config().get("exact").get().orElseThrow().value(Codec.strings()))
                .isEqualTo("two");
        try (RawClient client = new RawClient(cluster.url(1).getPort())) {
            client.put("/config/keys/exact?timeout=50000", "three", "Content-Type: application/octet-stream");
        }
        assertThat(zab.config().get("exact").get().orElseThrow().value())
                .asString()
                .isEqualTo("three");
    }

    @Test
    void textForADeletedBinarySettingIsStoredWithAWarning() throws Exception {
        zab.config().as(Codec.longs()).put("retyped", 7L).get();
        zab.config().delete("retyped").get();

        var answer = cluster.send(1, "POST /console/set?name=retyped&seen=0", "8");

        assertThat(answer.json().get("warning")).asString().contains("was binary");
        assertThat(zab.config().setting("retyped", TextCodecs.longs(), 0L).get())
                .isEqualTo(8);
    }

    @Test
    void textReplacesNoBinaryOrEphemeralValue() throws Exception {
        long revision = zab.config()
                .txn()
                .put("binary", Codec.longs().encode(7L))
                .putEphemeral("alive", new byte[] {'a'})
                .commit()
                .get()
                .revision();
        assertThat(post("set?name=binary&seen=" + revision, "8")).isEqualTo(400);
        assertThat(post("set?name=alive&seen=" + revision, "8")).isEqualTo(400);
    }

    @Test
    void emptyTextStaysEditableButANumberThatBecameZeroDoesNot() throws Exception {
        long text = zab.config().put("emptied", Codec.strings().encode("")).get();
        zab.config().put("zeroed", new byte[] {0, 0, 0, 7}).get();
        long number = zab.config().put("zeroed", new byte[4]).get();

        assertThat(post("set?name=emptied&seen=" + text, "again")).isEqualTo(200);
        assertThat(post("set?name=zeroed&seen=" + number, "8")).isEqualTo(400);
        assertThat(zab.config().get("emptied").get().orElseThrow().value(Codec.strings()))
                .isEqualTo("again");
    }

    @Test
    void deletionNeedsTheCurrentRevision() throws Exception {
        long first = zab.config().put("old", new byte[] {'a'}).get();
        long second = zab.config().put("old", new byte[] {'b'}).get();

        assertThat(post("delete?name=old", "")).isEqualTo(400);
        assertThat(post("delete?name=old&seen=" + first, "")).isEqualTo(412);
        assertThat(post("delete?name=old&seen=" + second, "")).isEqualTo(200);
        assertThat(zab.config().get("old").get()).isEmpty();
    }

    @Test
    void mistypedNameCreatesNothing() throws Exception {
        assertThat(post("pause?name=typo", "")).isEqualTo(404);
        assertThat(post("redrive?name=typo&seen=1", "")).isEqualTo(404);
        assertThat(command(0, "queue dead typo --filter x")).isEmpty();
        assertThat(command(0, "job list --filter typo") + command(0, "queue list --filter typo"))
                .isEmpty();
    }

    @Test
    void commandsPageAndFilterDeadLettersOfAnyCodec() throws Exception {
        ConsoleData.bury(zab, "shop/ids", Codec.longs(), Collections.nCopies(60, -1L), "Timeout");
        WorkQueue<Long> queue = ConsoleData.bury(zab, "shop/ids", Codec.longs(), List.of(5L), "Invalid");
        assertThat(command(0, "queue dead shop/ids").lines()).hasSize(61);
        assertThat(command(0, "queue dead shop/ids --filter timeout").lines())
                .hasSize(60)
                .doesNotHaveDuplicates()
                .allMatch(line -> line.contains("xff"));
        command(ExitStatus.MISUSED, "queue discard-all shop/ids");
        assertThat(command(0, "queue discard-all shop/ids --filter timeout --yes"))
                .isEqualTo("60\n");
        assertThat(command(0, "queue redrive-all shop/ids --yes")).isEqualTo("1\n");
        assertThat(queue.stats().get()).isEqualTo(new QueueStats(0, 1, 0, 0, Long.BYTES));
    }

    @Test
    void discardOfAllDeadLettersWritesOneAuditRecord() throws Throwable {
        ConsoleData.bury(zab, "audited", Codec.longs(), Collections.nCopies(500, 1L), "Timeout");

        assertThat(post("discard-all?name=audited", "")).isEqualTo(400);
        assertThat(auditOf(() -> assertThat(command(0, "queue discard-all audited --filter time --yes"))
                        .isEqualTo("500\n")))
                .containsExactly(
                        "discard all dead letters with cause \"time\" of queue \"audited\" by \"127.0.0.1\": done");
    }

    @Test
    void commandsShowAndEndTheWaitForARetry() throws Exception {
        RawClient.await("mount version 5", () -> zab.mount().activeVersion() >= 5);
        String id = command(0, "queue offer hooks event").strip();
        String receipt =
                command(0, "queue take hooks --no-ack").lines().findFirst().orElseThrow();
        assertThat(command(0, "queue consumers hooks")).endsWith("connected\t1\t0\n");
        command(0, "queue nack hooks " + receipt + " --delay 3600000 --cause 503");

        assertThat(command(0, "queue retries hooks")).matches(id + "\t1\t\\S+Z\tevent\t503\n");
        assertThat(command(0, "queue show hooks " + id)).contains("cause\t503\ndue\t");
        command(0, "queue retry hooks " + id);
        assertThat(command(0, "queue take hooks")).isEqualTo("event\n");
    }

    @Test
    void jobListHasMoreThanOnePage() throws Exception {
        for (int i = 0; i < 105; i++) {
            zab.job("many/" + i, Schedule.every(Duration.ofDays(1))).pause().get();
        }
        assertThat(command(0, "job list --filter many/ --failures").lines()).hasSize(105);
    }

    private static List<String> auditOf(Executable actions) throws Throwable {
        try (AuditLog audit = new AuditLog()) {
            actions.execute();
            return audit.lines();
        }
    }

    @Test
    void logNamesActorAndOutcomeButNoValue() throws Throwable {
        List<String> log = auditOf(() -> {
            cluster.send(1, "PUT /config/keys/x%0Ay", "password");
            post("set?name=x%0Ay&seen=0", "password");
        });
        String line = "set key \"x\\u000ay\" by \"127.0.0.1\": ";
        assertThat(log).containsExactly(line + "done", line + "not applied");
    }

    @ParameterizedTest
    @CsvSource({
        "/backup, take backup",
        "/upgrade/finish, finish upgrade",
        "/replicas/snapshot, take snapshot",
        "/leader?to=9, transfer leadership to node 9",
        "/members?remove=9, add voters [] and remove voters [9]",
        "/replicas/repair?node=1&from=1&force=true, force repair of node 1 from node 1"
    })
    void actionOnTheClusterIsLoggedBeforeAndAfter(String path, String action) throws Throwable {
        String line = action + " by \"127.0.0.1\": ";
        assertThat(auditOf(() -> cluster.send(1, "POST " + path, "")))
                .hasSize(2)
                .startsWith(line + "requested")
                .allMatch(entry -> entry.startsWith(line));
    }

    @ParameterizedTest
    @ValueSource(strings = {"/backup", "/leader", "/upgrade/finish", "/replicas/compare", "/replicas/snapshot"})
    void actionWithAnInvalidTimeoutIsRefused(String path) throws Exception {
        assertThat(cluster.send(1, "POST " + path + "?timeout=5s", "").status()).isEqualTo(400);
    }

    @ParameterizedTest
    @ValueSource(strings = {"PUT /kv/a", "POST /queues/a", "POST /jobs/a/pause", "POST /console/set?name=a&seen=0"})
    void writeFromAnotherSiteIsRefused(String request) throws Exception {
        try (RawClient client = new RawClient(cluster.url(1).getPort())) {
            RawClient.Reply reply =
                    client.head(request, "Origin: http://site.example").read();
            assertThat(reply.status()).isEqualTo(403);
            assertThat(reply.headers()).containsValue("DENY");
        }
    }

    @Test
    void purgeNeedsAPreviewAndAConfirmation() throws Exception {
        RawClient.await("mount version 4", () -> zab.mount().activeVersion() >= 4);
        zab.counter("visits/1").addAndGet(1).get();

        assertThat(post("purge/counters?prefix=visits", "")).isEqualTo(400);
        assertThat(post("purge/counters?prefix=&seen=1", "")).isEqualTo(400);
        assertThat(post("purge/locks?prefix=visits&seen=1", "")).isEqualTo(400);
        command(2, "purge counters --prefix visits/");
        assertThat(command(0, "purge counters visits/ --yes").strip()).isEqualTo("0");
        assertThat(command(0, "purge counters --prefix visits/ --dry-run --yes"))
                .contains("visits/1");
        assertThat(command(0, "purge counters --prefix visits/ --yes").strip()).isEqualTo("1");
        assertThat(command(0, "usage visits/")).isEmpty();
    }
}
