package io.zab.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Zxid;
import io.zab.http.internal.http.RawClient;
import io.zab.http.internal.json.JsonReader;
import io.zab.http.internal.page.NodeReport;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** After a restore, tokens, revisions and ids exceed 2^53. The routes and the commands must not round them. */
@Tag("integration")
@Timeout(240)
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs sh")
class LargeNumbersTest {
    /** In this epoch, doubles are 128 apart, so they would round each of this test's few zxids to the epoch's first. */
    private static final long EPOCH = 1 << 27;

    @Test
    void restoredNodeAndCommandsKeepEveryDigit(@TempDir Path directory) throws Exception {
        try (LocalShell shell = new LocalShell(directory)) {
            shell.node("--id 1 --peers 1=127.0.0.1:7401 --data old --http 8081");
            Object zxid = shell.json("backup --out backup --server 8081").get("zxid");
            shell.stopAll();
            shell.run(
                    0,
                    "restore --from backup --data new --name new --id 1 --epoch-above " + EPOCH
                            + " --accept-loss-after " + zxid);
            shell.node("--id 1 --peers 1=127.0.0.1:7401 --data new --name new --http 8081 --lease 60000");

            checkRevisions(shell);
            checkMessageIds(shell);
            checkToken(shell, directory.resolve("token"));
            checkEntityTags(shell);
            checkStrings(shell);
        }
    }

    private static long exact(Object value) {
        long number = Long.parseLong(value.toString().strip());
        assertThat(number).isGreaterThan(EPOCH << 32);
        assertThat((long) (double) number).as("the number as a double").isNotEqualTo(number);
        return number;
    }

    private static String text(LocalShell shell, int status, String command) throws Exception {
        return shell.run(status, command + " --server 8081 --timeout 60000").out();
    }

    private static void checkRevisions(LocalShell shell) throws Exception {
        long first = exact(text(shell, 0, "config put a 1"));
        text(shell, 1, "config put a 2 --if-revision " + (first + 1));
        long second = exact(shell.json("config put a 2 --server 8081 --if-revision " + first)
                .get("revision"));

        assertThat(text(shell, 0, "config list")).contains("\t" + second + "\t");
        assertThat(text(shell, 0, "config history a")).contains(first + "\t", second + "\t");
        assertThat(text(shell, 0, "config watch --count 1 --after " + first)).contains("" + second);
        text(shell, 0, "config rollback a " + first);
        assertThat(text(shell, 0, "config get a")).isEqualTo("1\n");
    }

    private static void checkMessageIds(LocalShell shell) throws Exception {
        long id = exact(text(shell, 0, "queue offer mail hello"));
        Map<String, Object> taken = shell.json("queue take mail --server 8081");

        assertThat(taken).containsEntry("id", id);
        assertThat(exact(taken.get("token"))).isGreaterThan(id);
    }

    private static void checkToken(LocalShell shell, Path file) throws Exception {
        String script = "echo $ZAB_LOCK_TOKEN > \"$0\"";
        String server = "--server=" + shell.port(8081);
        CommandRun.expect(0, "lock", "a", server, "--ttl=60000", "--timeout=60000", "--", "sh", "-c", script, file);

        assertThat(new Zxid(exact(Files.readString(file))).epoch()).isGreaterThan(EPOCH);
    }

    private static void checkStrings(LocalShell shell) throws Exception {
        try (RawClient client = new RawClient(shell.port(8081))) {
            Object revision = strings(client, "PUT /config/keys/b?").get("revisionString");
            Object next =
                    strings(client, "PUT /config/keys/b?ifRevision=" + revision).get("revisionString");
            client.ask("DELETE /config/keys/b?timeout=60000");
            strings(client, "GET /config/watch?after=" + revision);
            strings(client, "GET /config/watch?after=" + next);
            strings(client, "POST /config/rollback/b?to=" + revision);
            for (String path : List.of("keys", "keys/b", "history/b", "watch")) {
                strings(client, "GET /config/" + path + "?");
            }
            strings(client, "POST /locks/c?");
            strings(client, "POST /queues/b?");
            Object receipt = strings(client, "POST /queues/b/take?wait=60000").get("receipt");
            strings(client, "POST /queues/b/ack/" + receipt + "?");
            client.ask("PUT /work/group/items/item?timeout=60000");
            String joined = client.ask("POST /work/group/workers?ttl=600000&timeout=60000")
                    .body();
            String renew =
                    "PUT /work/group/workers/" + JsonReader.parseObject(joined).get("worker") + "?";
            RawClient.await("the worker owns the item", () -> ownsItem(client, renew));
            strings(client, renew);
            strings(client, "GET /work/group?");
            strings(client, "GET /live/report?");
            byte[] report = client.ask("GET /live/report").body().getBytes(StandardCharsets.UTF_8);
            assertThat(NodeReport.parse(report).committed()).isGreaterThan(EPOCH << 32);
        }
    }

    private static boolean ownsItem(RawClient client, String renew) {
        try {
            return client.ask(renew).body().contains("token");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns a response that has large numbers, and a string beside each. */
    private static Map<String, Object> strings(RawClient client, String request) throws IOException {
        String body = client.ask(request + "&timeout=60000").body();
        Map<String, Object> json = JsonReader.parseObject(body);
        assertThat(countStrings(json)).as("%s: %s", request, body).isPositive();
        return json;
    }

    private static int countStrings(Object json) {
        int count = 0;
        if (json instanceof List<?> list) {
            count += list.stream().mapToInt(LargeNumbersTest::countStrings).sum();
        } else if (json instanceof Map<?, ?> object) {
            for (Map.Entry<?, ?> member : object.entrySet()) {
                if (member.getValue() instanceof Long number && number > 1L << 53) {
                    assertThat(object.get(member.getKey() + "String"))
                            .as("%s", object)
                            .isEqualTo(number.toString());
                    count++;
                }
                count += countStrings(member.getValue());
            }
        }
        return count;
    }

    private static void checkEntityTags(LocalShell shell) throws Exception {
        Zxid zxid = Zxid.parse((String) shell.json("put key 1 --server 8081").get("zxid"));
        String tag = "\"" + zxid + "\"";
        try (RawClient client = new RawClient(shell.port(8081))) {
            assertThat(client.ask("GET /kv/key?timeout=60000").headers()).containsValue(tag);
            assertThat(client.ask("GET /kv/key?timeout=60000", "If-None-Match: " + tag)
                            .status())
                    .isEqualTo(304);
        }
        text(shell, 1, "put key 2 --if-match " + zxid.epoch() + ":" + (zxid.counter() + 1));
        text(shell, 0, "put key 2 --if-match " + zxid);
    }
}
