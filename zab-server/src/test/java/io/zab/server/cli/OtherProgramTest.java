package io.zab.server.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.zab.server.program.ExitStatus;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the commands against the port of a program that is not zab. */
@Tag("integration")
class OtherProgramTest {
    private static final List<String> COMMANDS = List.of(
            "status",
            "status --json",
            "members",
            "members --add 4",
            "transfer",
            "compare",
            "snapshot",
            "finish-upgrade",
            "get a",
            "put a b",
            "delete a",
            "config get a",
            "config put a b",
            "config list",
            "queue list",
            "job list",
            "instances",
            "usage");

    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            200 | <html>Welcome</html>
            200 | {"status":"UP"}
            404 | Not found
            404 | {"status":404,"error":"Not Found"}
            302 | Moved
            """)
    void everyCommandFailsAndNamesTheAddress(int status, String body) throws Exception {
        HttpServer other = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        other.createContext("/", exchange -> {
            exchange.getResponseHeaders().add("ETag", "\"5f3a-1b\"");
            exchange.sendResponseHeaders(status, 0);
            exchange.getResponseBody().write(body.getBytes(UTF_8));
            exchange.close();
        });
        other.start();
        try {
            int port = other.getAddress().getPort();
            for (String command : COMMANDS) {
                assertFails(port, (Object[]) (command + " --timeout 60000 --server " + port).split(" "));
            }
            assertFails(port, "backup", "--out", directory.resolve("backup"), "--server", port);
            assertFails(port, "lock", "a", "--timeout", 60_000, "--server", port, "--", "never-run");
        } finally {
            other.stop(0);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "SSH-2.0-other\r\n"})
    void programThatDoesNotSpeakHttpGetsTheRemedy(String greeting) throws Exception {
        try (ServerSocket other = new ServerSocket(0, 8, InetAddress.getLoopbackAddress())) {
            Thread greeter = new Thread(() -> {
                while (!other.isClosed()) {
                    try (Socket socket = other.accept()) {
                        if (socket.getInputStream().read() >= 0) {
                            socket.getOutputStream().write(greeting.getBytes(UTF_8));
                        }
                    } catch (IOException _) {
                        // The client or the test has closed its socket.
                    }
                }
            });
            greeter.start();

            for (String command : List.of("status", "put a b")) {
                Object[] line = (command + " --server " + other.getLocalPort()).split(" ");
                assertThat(CommandRun.expect(ExitStatus.FAILED, line).err())
                        .contains("no answer", "give --server the address of a node's --http");
            }
        }
    }

    private static void assertFails(int port, Object... command) throws Exception {
        CommandRun run = CommandRun.expect(ExitStatus.FAILED, command);

        assertThat(run.out()).isEmpty();
        assertThat(run.err()).contains("127.0.0.1:" + port, "not like a zab node", "--server");
    }
}
