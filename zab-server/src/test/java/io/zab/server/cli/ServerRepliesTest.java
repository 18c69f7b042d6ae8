package io.zab.server.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.zab.http.internal.json.Json;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks what the commands print for a given reply of a server. */
@Tag("integration")
class ServerRepliesTest {
    private final AtomicInteger requests = new AtomicInteger();

    private CommandRun run(int exitStatus, String command, int status, Map<String, ?> reply) throws Exception {
        HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        server.createContext("/", exchange -> {
            requests.incrementAndGet();
            byte[] body = Json.write(reply).getBytes(UTF_8);
            exchange.sendResponseHeaders(status, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        server.start();
        try {
            String line = command + " --server " + server.getAddress().getPort();
            return CommandRun.expect(exitStatus, (Object[]) line.split(" "));
        } finally {
            server.stop(0);
        }
    }

    private String list(String command, Map<String, ?> entry) throws Exception {
        return run(0, command, 200, Map.of("entries", List.of(entry))).out();
    }

    @ParameterizedTest
    @ValueSource(strings = {"061c", "200e", "200f", "2028", "2029", "202a", "202e", "2066", "2069"})
    void listEscapesACharacterThatReordersOrBreaksTheLine(String hex) throws Exception {
        String name = "a" + Character.toString(Integer.parseInt(hex, 16)) + "b";

        assertThat(list("queue list", Map.of("queue", name))).startsWith("a\\u" + hex + "b\t");
    }

    @Test
    void refusedWriteIsRepeatedAtGrowingIntervals() throws Exception {
        run(1, "config put a b --timeout 3000", 503, Map.of("error", "overloaded", "outcome", "not_applied"));

        assertThat(requests).hasValueLessThanOrEqualTo(6);
    }

    @Test
    void listKeepsTheJoinersOfOrdinaryText() throws Exception {
        String name = "a" + Character.toString(0x200c) + Character.toString(0x200d) + "b";

        assertThat(list("queue list", Map.of("queue", name))).startsWith(name + "\t");
    }

    @ParameterizedTest
    @ValueSource(strings = {"queue peek a:b", "queue retries a:b", "queue show a:b 1", "queue dead a:b --filter x"})
    void valueIsEscapedOnceWhetherItIsBinaryOrText(String command) throws Exception {
        assertThat(list(command, Map.of("value", "\\x00", "binary", true))).contains("\t\\x00");
        assertThat(list(command, Map.of("value", "\\x00", "binary", false))).contains("\t\\\\x00");
    }

    @Test
    void serversSentenceKeepsTheEscapesOfItsQuotes() throws Exception {
        String summary = "mount \"a\\\\b\" differs";

        assertThat(run(0, "status", 200, Map.of("lastZxid", "1:1", "pendingUpgrade", List.of(summary + "\n")))
                        .out())
                .contains(summary + "\\n");
    }

    @ParameterizedTest
    @CsvSource({
        "queue retry mails 1, 405, Use GET, true",
        "queue retry mails 1, 404, Unknown path /console/retry, true",
        "queue retries mails, 404, There is no list \"retries\", true",
        "queue consumers mails, 404, There is no list \"consumers\", true",
        "queue retry mails 1, 404, There is no message 1, false"
    })
    void commandSaysThatTheServerIsTooOldOnlyIfItLacksTheRoute(String command, int status, String error, boolean old)
            throws Exception {
        assertThat(run(1, command, status, Map.of("error", error)).err()).contains(old ? "is too old" : error);
    }
}
