package io.zab.http.internal.page;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.zab.Codec;
import io.zab.Mount;
import io.zab.Snapshot;
import io.zab.Transaction;
import io.zab.TypedStateMachine;
import io.zab.embedded.Zab;
import io.zab.http.internal.access.HttpsCertificateTest;
import io.zab.recipes.config.TextCodecs;
import io.zab.testkit.transport.FreePorts;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Uses the page of a service that has tokens, as it is deployed. */
@Tag("integration")
class DeployedPageTest {
    private static final String TOKEN = "operator-0123456789";
    private static final String PREFIX = "/ops/zab/";
    private static final Set<String> HOP_BY_HOP = Set.of("host", "connection", "content-length", "transfer-encoding");

    private final int port = FreePorts.ports(1).getFirst();
    private final Properties settings = new Properties();

    @TempDir
    Path directory;

    @BeforeEach
    void configure() throws IOException {
        settings.putAll(Map.of(
                "zab.standalone",
                true,
                "zab.data-dir",
                directory.resolve("data"),
                "zab.http.address",
                port,
                "zab.http.tokens",
                Files.writeString(directory.resolve("tokens"), TOKEN + " read,write")));
    }

    @Test
    void operatorSignsInActsAndSignsOutOverHttps() throws Exception {
        HttpsCertificateTest.issue(directory, 100);
        settings.putAll(
                Map.of("zab.http.cert", directory.resolve("api.pem"), "zab.http.key", directory.resolve("api.key")));
        try (Browser browser = new Browser();
                Zab zab = Zab.start(settings)) {
            browser.resize(1100, 400);
            browser.open(URI.create("https://127.0.0.1:" + port + "/"));
            browser.signIn("mistyped-0123456789");
            browser.awaitText("#sign-in", "The node does not know this token.");
            browser.screenshot("wrong-token");

            OperatorVisit.addSetting(browser, TOKEN, zab.coordination());

            browser.click("#sign-out");
            browser.awaitText("#sign-in");
            assertThat(browser.run("return document.body.textContent").toString())
                    .doesNotContain(OperatorVisit.KEY, "does not know");
        }
    }

    @Test
    void operatorActsBelowAProxysPath() throws Exception {
        try (Browser browser = new Browser();
                Zab zab = Zab.start(settings);
                HttpClient client = HttpClient.newBuilder()
                        .version(HttpClient.Version.HTTP_1_1)
                        .build()) {
            HttpServer proxy = HttpServer.create(
                    new InetSocketAddress("127.0.0.1", 0), 0, PREFIX, exchange -> forward(client, exchange));
            proxy.start();
            try {
                browser.open(URI.create("http://127.0.0.1:" + proxy.getAddress().getPort() + PREFIX));

                OperatorVisit.addSetting(browser, TOKEN, zab.coordination());
            } finally {
                proxy.stop(0);
            }
        }
    }

    @Test
    void pageOfAStartingNodeSaysSoAndGoesOnByItself() throws Exception {
        CompletableFuture<Boolean> proceed = new CompletableFuture<>();
        try (Browser browser = new Browser()) {
            var first = slowMount(CompletableFuture.completedFuture(true));
            try (Zab _ = Zab.start(settings, builder -> builder.mount(first))) {
                first.propose(1L).get();
            }
            CompletableFuture<Zab> zab = CompletableFuture.supplyAsync(
                    () -> Zab.start(settings, builder -> builder.mount(slowMount(proceed))));
            try {
                browser.await("body", _ -> isListening());
                browser.open(URI.create("http://127.0.0.1:" + port + "/"));
                browser.awaitText("#summary", "Starting", "zab has been starting for");

                proceed.complete(true);
                browser.signIn(TOKEN);
                browser.awaitText("#summary", "Serving");
            } finally {
                proceed.complete(true);
                zab.get().close();
            }
        }
    }

    /** Returns a mount that cannot load its data until the future is done. */
    private static Mount<Long, Long, ?> slowMount(CompletableFuture<Boolean> proceed) {
        return Mount.of(1, "slow", 1, Codec.longs(), new TypedStateMachine<Long, Long>() {
            @Override
            public Long apply(Long command, Transaction transaction) {
                proceed.join();
                return command;
            }

            @Override
            public Snapshot snapshot() {
                return out -> out.writeLong(0);
            }

            @Override
            public void restore(DataInputStream in) throws IOException {
                proceed.join();
                in.readLong();
            }
        });
    }

    private boolean isListening() {
        try (var _ = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    @Test
    void tokenWithOnlyAdminSeesTheClusterAndNoList() throws Exception {
        Files.writeString(directory.resolve("tokens"), TOKEN + " admin");
        try (Browser browser = new Browser();
                Zab _ = Zab.start(settings)) {
            browser.open(URI.create("http://127.0.0.1:" + port + "/"));
            browser.signIn("   ");
            browser.awaitText("#sign-in-problem", "Enter a token.");

            browser.signIn(TOKEN);
            browser.awaitText("#node-1", "Leader");
            browser.click("a[href='#settings?']");
            browser.awaitText("#console-denied", "the right read", "Use another token");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"another-0123456789 read", TOKEN + " admin"})
    void revokedTokenOrRightLeavesNoValueOnThePage(String laterTokens) throws Exception {
        try (Browser browser = new Browser();
                Zab zab = Zab.start(settings)) {
            zab.config().as(TextCodecs.strings()).put("password", "swordfish").get();
            browser.open(URI.create("http://127.0.0.1:" + port + "/#history?password"));
            browser.signIn(TOKEN);
            browser.click("[data-operation=view]");
            browser.awaitText("dialog pre", "swordfish");

            Files.writeString(directory.resolve("tokens"), laterTokens);

            browser.await(
                    "#sign-in, #console-denied:not([hidden])",
                    texts -> texts.toString().matches(".*(does not know|the right read).*"));
            browser.await("dialog", List::isEmpty);
            assertThat(browser.run("return document.body.textContent").toString())
                    .doesNotContain("swordfish");
        }
    }

    private void forward(HttpClient client, HttpExchange exchange) throws IOException {
        String path = exchange.getRequestURI().toString().substring(PREFIX.length());
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/" + path))
                .method(
                        exchange.getRequestMethod(),
                        HttpRequest.BodyPublishers.ofByteArray(
                                exchange.getRequestBody().readAllBytes()))
                .header("X-Forwarded-For", "127.0.0.1");
        exchange.getRequestHeaders()
                .forEach((name, values) -> passed(name, values).forEach(value -> request.header(name, value)));
        HttpResponse<byte[]> response = client.sendAsync(request.build(), HttpResponse.BodyHandlers.ofByteArray())
                .join();
        try (exchange) {
            response.headers()
                    .map()
                    .forEach((name, values) -> passed(name, values)
                            .forEach(value -> exchange.getResponseHeaders().add(name, value)));
            exchange.sendResponseHeaders(response.statusCode(), response.body().length);
            exchange.getResponseBody().write(response.body());
        }
    }

    private static List<String> passed(String header, List<String> values) {
        return HOP_BY_HOP.contains(header.toLowerCase(Locale.ROOT)) ? List.of() : values;
    }
}
