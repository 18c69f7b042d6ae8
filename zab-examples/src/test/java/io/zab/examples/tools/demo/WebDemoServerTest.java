package io.zab.examples.tools.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the demo's server before any node has started. A request that reaches the controls then gets 409. */
@Tag("integration")
class WebDemoServerTest {
    private static final String KILL = "POST /nodes/1/kill";

    @TempDir
    static Path directory;

    private static WebDemo demo;
    private static int port;
    private static String host;

    @BeforeAll
    static void serve() throws IOException {
        demo = new WebDemo(directory, 3, 0, false);
        port = demo.url().getPort();
        host = "Host: 127.0.0.1:" + port;
    }

    @AfterAll
    static void close() throws InterruptedException {
        demo.close();
    }

    @Test
    void pageWorksBeforeAnyNodeAnswers() throws IOException {
        assertThat(send("GET /live/state", host))
                .startsWith("HTTP/1.1 200")
                .contains("\"title\":\"Starting\"", "\"actions\":[]", "\"recipes\":null", "\"failover\":null");
    }

    @Test
    void acceptsItsOwnPageAndLocalPrograms() throws IOException {
        assertThat(status(KILL, host)).isEqualTo(409);
        assertThat(status(KILL, host, "Origin: http://127.0.0.1:" + port, "Sec-Fetch-Site: same-origin"))
                .isEqualTo(409);
        assertThat(status(KILL, "Host: localhost:" + port, "Origin: http://localhost:" + port))
                .isEqualTo(409);
    }

    @Test
    void rejectsOtherOrigins() throws IOException {
        for (String origin : List.of(
                "http://site.example",
                "null",
                "http://127.0.0.1",
                "http://127.0.0.1:" + port + "0",
                "https://127.0.0.1:" + port)) {
            for (String request : List.of(KILL, "OPTIONS /nodes/1/kill", "GET /live/state")) {
                assertThat(send(request, host, "Origin: " + origin))
                        .startsWith("HTTP/1.1 403")
                        .doesNotContain("Access-Control-Allow");
            }
        }
        assertThat(status(KILL, host, "Sec-Fetch-Site: cross-site")).isEqualTo(403);
        assertThat(status(KILL, host, "Sec-Fetch-Site: same-site")).isEqualTo(403);
    }

    @Test
    void rejectsForeignHostsEvenWithAMatchingOrigin() throws IOException {
        for (String foreign : List.of("site.example:" + port, "localhost.site.example:" + port, "127.0.0.1")) {
            for (String request : List.of(KILL, "GET /", "GET /live/state")) {
                assertThat(status(request, "Host: " + foreign, "Origin: http://" + foreign))
                        .isEqualTo(403);
            }
        }
    }

    @Test
    void otherSitesMayLinkToThePageButNotFrameIt() throws IOException {
        assertThat(status("GET /", host, "Sec-Fetch-Site: cross-site", "Sec-Fetch-Dest: document"))
                .isEqualTo(200);
        assertThat(status("GET /", host, "Sec-Fetch-Site: cross-site", "Sec-Fetch-Dest: iframe"))
                .isEqualTo(403);
    }

    @Test
    void actionNeedsPostAndAnExistingNode() throws IOException {
        assertThat(status("GET /nodes/1/kill", host)).isEqualTo(405);
        assertThat(status("POST /nodes/4/kill", host)).isEqualTo(404);
        assertThat(status("POST /nodes/1/wipe", host)).isEqualTo(404);
    }

    @Test
    void portInUseIsExplained() {
        assertThatThrownBy(() -> new WebDemo(directory, 3, port, false))
                .isInstanceOf(DemoFailed.class)
                .hasMessageContainingAll("127.0.0.1:" + port, "--port");
    }

    private static int status(String request, String... headers) throws IOException {
        return Integer.parseInt(send(request, headers).split(" ", 3)[1]);
    }

    /** Uses a socket, because the JDK's client does not let its caller set {@code Host}. */
    private static String send(String request, String... headers) throws IOException {
        try (Socket socket = new Socket("127.0.0.1", port)) {
            socket.setSoTimeout(60_000);
            String text = request + " HTTP/1.1\r\n" + String.join("\r\n", headers) + "\r\nConnection: close\r\n\r\n";
            socket.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
