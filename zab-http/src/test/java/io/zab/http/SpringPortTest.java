package io.zab.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Replicated;
import io.zab.embedded.TestServer;
import io.zab.http.internal.http.RawClient;
import io.zab.http.internal.http.RawClient.Reply;
import io.zab.spring.AutoConfigureZab;
import io.zab.testkit.transport.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestContextManager;

/** The port in Spring Boot. These tests run before the jar is built, so they use the classes under their original names. */
@Tag("integration")
class SpringPortTest {
    private static final String TOKEN = "operator-0123456789";
    private static final String FIXED_ADDRESS = "spring.config.import=classpath:fixed-address.properties";

    private final int port = FreePorts.ports(1).get(0);
    private final Properties settings = new Properties();

    @TempDir
    Path directory;

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Service {}

    record Shop(Map<String, Long> stock) {}

    @BeforeEach
    void configure() throws IOException {
        Path tokens = Files.writeString(directory.resolve("tokens"), TOKEN + " read");
        settings.putAll(Map.of("zab.http.address", String.valueOf(port), "zab.http.tokens", tokens.toString()));
    }

    private ConfigurableApplicationContext start() {
        return new SpringApplicationBuilder(Service.class).properties(settings).run();
    }

    private ConfigurableApplicationContext startNode() {
        settings.putAll(Map.of(
                "zab.standalone",
                "true",
                "zab.data-dir",
                directory.resolve("data").toString()));
        return start();
    }

    private Reply ask(String request, String... headers) throws IOException {
        try (RawClient client = new RawClient(port)) {
            return client.ask(request, headers);
        }
    }

    private void assertPortHasEnded() throws IOException {
        assertThat(Thread.getAllStackTraces().keySet())
                .noneMatch(thread -> thread.getName().startsWith("zab-http"));
        new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close();
    }

    @Test
    void nodeServesItsPortUntilTheContextCloses() throws IOException {
        settings.put("zab.metrics.recipe-names[0]", "emails");
        try (var _ = startNode()) {
            assertThat(ask("GET /health/ready").status()).isEqualTo(200);
            assertThat(ask("GET /metrics").body()).contains("zab_locks_held{name=\"emails\"");
            assertThat(ask("GET /status").status()).isEqualTo(401);
            assertThat(ask("GET /status", "Authorization: Bearer " + TOKEN).status())
                    .isEqualTo(200);
        }
        assertPortHasEnded();
    }

    @Test
    void recordThatIsABeanCanBeReadAndChanged() throws Exception {
        Path tokens = Files.writeString(directory.resolve("tokens"), TOKEN + " record=shop:read,record=shop:write");
        settings.putAll(Map.of(
                "zab.http.tokens", tokens.toString(),
                "zab.standalone", "true",
                "zab.data-dir", directory.resolve("data").toString()));
        Replicated<Shop> shop = Replicated.of(1, "shop", Shop.class);
        String bearer = "Authorization: Bearer " + TOKEN;
        String change = "[{\"map\":\"stock\",\"key\":\"lamp\",\"value\":3}]";
        try (var _ = new SpringApplicationBuilder(Service.class)
                        .properties(settings)
                        .initializers((GenericApplicationContext context) ->
                                context.registerBean(Replicated.class, () -> shop))
                        .run();
                RawClient client = new RawClient(port)) {
            client.head("POST /records/shop?timeout=50000", bearer, "Content-Length: " + change.length());

            assertThat(client.write(change).read().status()).isEqualTo(200);
            assertThat(shop.read().get().stock()).containsEntry("lamp", 3L);
            assertThat(client.ask("GET /records/shop/stock?key=lamp&timeout=50000", bearer)
                            .body())
                    .contains("\"value\":3");
        }
    }

    @Test
    void clientServesProbesAndMetersUntilTheContextCloses() throws IOException {
        try (TestServer server = TestServer.start()) {
            settings.putAll(server.clientProperties("shop"));
            settings.put("zab.startup-timeout", "60s");
            try (var _ = start()) {
                assertThat(ask("GET /health/ready").status()).isEqualTo(200);
                assertThat(ask("GET /metrics").body()).contains("zab_node=\"client\"");
            }
        }
        assertPortHasEnded();
    }

    @Test
    void contextThatFailsAfterTheNodesStartEndsThePort() throws IOException {
        settings.putAll(Map.of(
                "zab.standalone",
                "true",
                "zab.data-dir",
                directory.resolve("data").toString()));
        SpringApplicationBuilder application = new SpringApplicationBuilder(Service.class)
                .properties(settings)
                .initializers((ConfigurableApplicationContext context) -> context.addApplicationListener(event -> {
                    if (event instanceof ContextRefreshedEvent) {
                        throw new IllegalStateException("thrown by the test");
                    }
                }));

        assertThatThrownBy(application::run).hasMessage("thrown by the test");
        assertPortHasEnded();
    }

    @Test
    void addressInUseNamesTheProperty() throws IOException {
        try (var _ = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            assertThatThrownBy(this::startNode).hasStackTraceContaining("Choose another address with zab.http.address");
        }
    }

    @Test
    void tokensWithoutAnAddressFailTheStart() {
        settings.remove("zab.http.address");

        assertThatThrownBy(this::startNode).hasStackTraceContaining("zab.http.tokens needs zab.http.address");
    }

    @SpringBootTest(classes = Service.class, properties = FIXED_ADDRESS)
    static class Plain {}

    @SpringBootTest(classes = Service.class, properties = FIXED_ADDRESS)
    @AutoConfigureZab
    static class Annotated {}

    @SpringBootTest(
            classes = Service.class,
            properties = {FIXED_ADDRESS, "zab.http.address=${operator.port}"})
    static class OwnAddress {}

    /** Runs the check while the test's context is cached, with the application's address at {@link #port}. */
    private void inContextOf(Class<?> test, Executable check) throws Throwable {
        System.setProperty("operator.port", String.valueOf(port));
        TestContext context = new TestContextManager(test).getTestContext();
        try {
            context.getApplicationContext();
            check.execute();
        } finally {
            context.markApplicationContextDirty(null);
            System.clearProperty("operator.port");
        }
    }

    @Test
    void cachedContextsDoNotCompeteForTheApplicationsAddress() throws Throwable {
        try (ServerSocket taken = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            for (Class<?> test : List.of(Plain.class, Annotated.class)) {
                inContextOf(
                        test,
                        () -> assertThat(Thread.getAllStackTraces().keySet().stream()
                                        .anyMatch(thread -> thread.getName().startsWith("zab-http")))
                                .as("%s has a port beside %s", test, taken)
                                .isEqualTo(test.equals(Plain.class)));
            }
        }
    }

    @Test
    void testKeepsTheAddressThatItSetsItself() throws Throwable {
        inContextOf(
                OwnAddress.class,
                () -> assertThat(ask("GET /health/ready").status()).isEqualTo(200));
    }
}
