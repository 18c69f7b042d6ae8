package io.zab.spring.consumer;

import static io.zab.spring.Contexts.DEADLINE;
import static io.zab.spring.Contexts.await;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Backups;
import io.zab.embedded.Zab;
import io.zab.recipes.Coordination;
import io.zab.spring.Contexts;
import io.zab.spring.TestIdentity;
import java.io.IOException;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryNTimes;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.boot.SpringApplication;

/** Uses the installed artifacts as an application does: through the BOM, outside the checkout, without overrides. */
@Tag("long")
class ConsumerProjectTest {
    private static final String BOOT_VERSIONS = "io.zab.spring.consumer.ConsumerProject#bootVersions";
    private static final int SIGTERM_STATUS = 143;

    private static ConsumerProject project;

    /** Those of nodes 1 to 3, and a renewed one of node 1. */
    private static List<TestIdentity> identities;

    @TempDir
    Path directory;

    @BeforeAll
    static void build(@TempDir Path shared) throws Exception {
        project = ConsumerProject.withApplications(shared);
        identities = List.of(
                TestIdentity.create(shared, 1, 100),
                TestIdentity.create(shared, 2, 100),
                TestIdentity.create(shared, 3, 100),
                TestIdentity.create(shared, 1, 200));
    }

    @AfterAll
    static void unlink() throws IOException {
        if (project != null) {
            project.unlinkRepository();
        }
    }

    @Test
    void everyLibraryHasSourcesJavadocAndASelfContainedPom() throws IOException {
        for (String library : ConsumerProject.LIBRARIES) {
            assertThat(entries(project.installed(library, "-sources.jar"))).anyMatch(name -> name.endsWith(".java"));
            assertThat(entries(project.installed(library, "-javadoc.jar")))
                    .anyMatch(name -> name.endsWith("package-summary.html"))
                    .noneMatch(name -> name.contains("/internal/"));
            assertThat(project.installed(library, ".pom"))
                    .content()
                    .contains("<name>", "<description>", "<license>")
                    .doesNotContain("<parent>", "<dependencyManagement>", "<scope>test</scope>");
        }
    }

    @Test
    void bomManagesExactlyTheLibraries() throws IOException {
        String bom = Files.readString(project.installed("zab-bom", ".pom"));

        assertThat(bom).doesNotContain("<parent>");
        assertThat(Pattern.compile("<artifactId>(.*)</").matcher(bom).results().map(match -> match.group(1)))
                .filteredOn(artifact -> !artifact.equals("zab-bom"))
                .containsExactlyInAnyOrderElementsOf(ConsumerProject.LIBRARIES);
    }

    @Test
    void plainApplicationRunsAndGetsNoTestLibraryOrFurtherLogger() throws Exception {
        Path target = project.target("plain");
        assertThat(ConsumerProject.list(target.resolve("dependency")))
                .map(jar -> jar.getFileName().toString())
                .allMatch(
                        jar -> jar.matches("(zab|netty|protobuf-java|slf4j-api|slf4j-simple|cron-utils|jspecify)-.*"));

        assertWritesReportsAloneAndAsAVoter(
                "-jar", target.resolve("application.jar").toString());
    }

    @Test
    void plainApplicationRunsATestThatAUserAdds() {
        assertThat(project.target("plain-tested").resolve("surefire-reports/FirstTest.txt"))
                .content()
                .contains("Tests run: 1,");
    }

    @Test
    void cacheRunsItsTestsAndSurvivesItsLeadersDeath() throws Exception {
        Path target = project.target("replicated-state");
        assertThat(target.resolve("surefire-reports/example.cache.CacheTest.txt"))
                .content()
                .contains("Tests run: 6, Failures: 0, Errors: 0, Skipped: 0");

        CacheSample.assertSurvivesItsLeadersDeath(target.resolve("cache.jar"), directory);
    }

    @Test
    void quarkusApplicationRunsAJobAndAConsumer() throws Exception {
        assertWritesReportsAloneAndAsAVoter(
                "-jar",
                project.target("quarkus").resolve("quarkus-app/quarkus-run.jar").toString());
    }

    private void assertWritesReportsAloneAndAsAVoter(String... arguments) throws Exception {
        for (Map<String, String> variables : List.of(
                Map.of("ZAB_STANDALONE", "true", "ZAB_DATA_DIR", "data"),
                Map.of(
                        "ZAB_ID",
                        "1",
                        "ZAB_PEERS",
                        Contexts.peers(1),
                        "ZAB_TLS_ENABLED",
                        "false",
                        "ZAB_DATA_DIR",
                        "voter"))) {
            try (ChildProcess sample = ChildProcess.java(directory, variables, arguments)) {
                sample.awaitOutput("Writing the report on sales");
                sample.terminate();
                assertThat(sample.awaitExit(SIGTERM_STATUS)).doesNotContain("ERROR");
            }
        }
    }

    @ParameterizedTest
    @MethodSource(BOOT_VERSIONS)
    void jobAndListenerRunInAotMode(String boot) throws Exception {
        try (ChildProcess shop = ChildProcess.java(
                directory,
                "-Dspring.aot.enabled=true",
                "-jar",
                jar("shop", boot).toString(),
                "--zab.standalone=true",
                "--reports.cron=* * * * * *",
                "--server.address=127.0.0.1",
                "--server.port=0")) {
            shop.awaitOutput("AOT-processed");
            shop.send("POST", "/orders", "{\"items\":2}");
            shop.awaitOutput("Shipping Order[id=null, items=2, placed=null]");
            shop.awaitOutput("Writing the report");
        }
    }

    @Test
    void imageOfTheShopStartsFromItsArchiveAlsoAfterAKill() throws Exception {
        Path built = jar("shop", ConsumerProject.bootVersions().getLast())
                .getParent()
                .getParent();
        SampleImage image = SampleImage.build("spring-boot", built, directory.resolve("image"), text -> text);
        Map<String, String> variables = Map.of(
                "ZAB_STANDALONE", "true", "ZAB_DATADIR", "../data", "SERVER_ADDRESS", "127.0.0.1", "SERVER_PORT", "0");
        for (int start = 0; start < 2; start++) {
            try (ChildProcess shop = image.start(variables)) {
                shop.send("POST", "/orders", "{\"items\":2}");
                shop.awaitOutput("Shipping Order");
                SampleImage.assertArchived(shop, Zab.class, SpringApplication.class);
            }
        }
    }

    @ParameterizedTest
    @MethodSource(BOOT_VERSIONS)
    void dependencyAndFourPropertiesAreEnough(String boot) throws Exception {
        assertThat(entries(jar("minimal", boot)))
                .contains("BOOT-INF/lib/spring-boot-" + boot + ".jar")
                .anyMatch(name -> name.contains("/netty-common-4.2."))
                .noneMatch(
                        name -> name.matches(
                                ".*/(junit|assertj|micrometer-core|jackson|shedlock|zab-zookeeper|spring-(integration|test|boot-health|boot-actuator)).*"));

        try (ChildProcess minimal = startMinimal(boot, "--zab.id=1")) {
            assertThat(minimal.awaitExit(0)).contains("Migrated with token").doesNotContain(" ERROR ");
        }
    }

    @ParameterizedTest
    @MethodSource(BOOT_VERSIONS)
    void outboxLosesNoCommittedOrderWhenItsProcessIsKilled(String boot) throws Exception {
        OutboxCrashes.assertNoOrderIsLost(jar("outbox", boot), directory);
    }

    @ParameterizedTest
    @MethodSource(BOOT_VERSIONS)
    void wrongOrMisspeltPropertyIsNamedWithoutAStackTrace(String boot) throws Exception {
        try (ChildProcess wrong = startMinimal(boot, "--zab.id=4");
                ChildProcess misspelt = startMinimal(boot, "--zab.node-id=1")) {
            assertThat(wrong.awaitExit(1))
                    .contains("APPLICATION FAILED TO START", "zab.id=4 is not in zab.peers")
                    .doesNotContain("\tat ");
            assertThat(misspelt.awaitExit(1))
                    .contains("APPLICATION FAILED TO START", "Property: zab.node-id")
                    .doesNotContain("\tat ");
        }
    }

    @ParameterizedTest
    @MethodSource(BOOT_VERSIONS)
    void webApplicationJoinsServesReloadsItsKeysAndShutsDownInOrder(String boot) throws Exception {
        try (BillingCluster cluster = new BillingCluster(jar("billing", boot), directory, identities)) {
            // The web server runs before the other nodes exist.
            assertThat(cluster.send("GET", "/actuator/health/liveness").statusCode())
                    .isEqualTo(200);
            assertThat(cluster.send("GET", "/actuator/health/readiness").statusCode())
                    .isEqualTo(503);
            assertThat(cluster.send("GET", "/actuator/health/zab").body()).contains("OUT_OF_SERVICE", "\"reason\"");
            assertThat(cluster.application
                            .send("POST", "/actuator/zab", "{\"remove\":\"3\",\"timeout\":\"1s\"}")
                            .statusCode())
                    .isEqualTo(409);
            double expiry = cluster.metric("zab.tls.certificate.expiry");
            cluster.writeApplicationKeys(identities.get(3));

            Coordination other = cluster.startNode(2, identities.get(1));
            cluster.startNode(3, identities.get(2));
            await(
                    "it is ready",
                    () -> cluster.send("GET", "/actuator/health/readiness").statusCode() == 200);
            assertThat(cluster.send("POST", "/invoices").body()).startsWith("Created with fencing token");
            cluster.send("POST", "/reminders");
            cluster.send("POST", "/reminders");
            assertThat(cluster.application.output()).containsOnlyOnce("Sending the reminders");
            assertThat(cluster.metric("zab.epoch")).isPositive();

            await(
                    "it uses the new certificate",
                    () -> cluster.metric("zab.tls.certificate.expiry")
                            > expiry + Duration.ofDays(99).toSeconds());

            assertThat(changeVoters(cluster, "{\"remove\":\"3\"}")).contains("\"voters\":[1,2]");
            assertThat(changeVoters(cluster, "{\"add\":\"2,3\",\"settingsUpdated\":true}"))
                    .contains("\"voters\":[1,2,3]");
            assertThat(cluster.send("GET", "/actuator/zab").body()).contains("\"clusterId\"", "\"3\":\"127.0.0.1:");
            assertThat(cluster.application
                            .send("POST", "/actuator/zabbackup", "{\"file\":\"chosen\"}")
                            .body())
                    .contains("\"zxid\"")
                    .doesNotContain("chosen");
            // Another web site cannot send the JSON content type without a preflight request.
            for (String write : List.of("/actuator/zab?add=4", "/actuator/zabbackup")) {
                assertThat(cluster.application.send("POST", write, "").statusCode())
                        .isEqualTo(415);
            }
            assertThat(ConsumerProject.list(directory.resolve("backups")))
                    .hasSize(1)
                    .allSatisfy(Backups::verify);
            assertThat(cluster.send("GET", "/actuator/health/zab").body()).contains("\"voters\":[1,2,3]");

            long epoch = cluster.letApplicationLead();
            uploadDuringShutdown(cluster, other);
            assertThat(cluster.application.awaitExit(SIGTERM_STATUS))
                    .contains("This node no longer leads epoch " + epoch)
                    .doesNotContain(" ERROR ");
            assertThat(other.config().get("report").get().orElseThrow().value())
                    .asString(US_ASCII)
                    .isEqualTo("ok");
            assertThat(other.lock("reports").tryAcquire(DEADLINE).get()).isPresent();
        }
    }

    @ParameterizedTest
    @MethodSource(BOOT_VERSIONS)
    void standaloneApplicationRunsAJobAListenerASettingAndAZookeeperServer(String boot) throws Exception {
        String id = UUID.randomUUID().toString();
        String order = "{\"id\":\"" + id + "\",\"items\":20,\"placed\":\"2030-01-02T03:04:05Z\"}";
        try (ChildProcess shop = ChildProcess.java(
                directory,
                "-jar",
                jar("shop", boot).toString(),
                "--zab.standalone=true",
                "--zab.zookeeper.enabled=true",
                "--zab.zookeeper.bind-port=0",
                "--reports.cron=* * * * * *",
                "--server.address=127.0.0.1",
                "--server.port=0",
                "--server.tomcat.max-keep-alive-requests=1",
                "--management.endpoints.web.exposure.include=*")) {
            assertThat(shop.send("POST", "/orders", order).statusCode()).isEqualTo(400);
            shop.send("PUT", "/max-items", "20");
            await(
                    "the new limit applies",
                    () -> shop.send("POST", "/orders", order).statusCode() == 200);
            shop.awaitOutput("Shipping Order[id=" + id + ", items=20, placed=2030-01-02T03:04:05Z]");
            shop.awaitOutput("Writing the report");

            Matcher clients = Pattern.compile("ZooKeeper clients on (127\\.0\\.0\\.1:\\d+)")
                    .matcher(shop.output());
            assertThat(clients.find()).as(shop.output()).isTrue();
            try (CuratorFramework client =
                    CuratorFrameworkFactory.newClient(clients.group(1), new RetryNTimes(10, 1000))) {
                client.start();
                assertThat(client.getChildren().forPath("/")).containsExactly("zookeeper");
            }
            assertThat(shop.send("GET", "/actuator/metrics", "").body()).contains("zab.zookeeper.sessions");

            // Exposing all endpoints grants no more than reading.
            assertThat(shop.send("GET", "/actuator/zabconsole/jobs", "").body()).contains("\"entries\"");
            assertThat(shop.send("POST", "/actuator/zabconsole/pause", "{}").statusCode())
                    .isEqualTo(405);
            assertThat(shop.send("GET", "/actuator/zab", "").body()).contains("\"voters\":[1]");
            assertThat(shop.send("POST", "/actuator/zab", "{\"add\":\"2\"}").statusCode())
                    .isEqualTo(405);
            assertThat(shop.send("POST", "/actuator/zabbackup", "{}").statusCode())
                    .isEqualTo(404);

            shop.terminate();
            assertThat(shop.awaitExit(SIGTERM_STATUS)).doesNotContain(" ERROR ");
            assertThat(directory.resolve("zab-data")).isNotEmptyDirectory();
        }
    }

    @ParameterizedTest
    @MethodSource(BOOT_VERSIONS)
    void applicationsOwnTestsPassWithSeveralCachedContexts(String boot) throws IOException {
        assertThat(ConsumerProject.list(project.target("shop-" + boot).resolve("surefire-reports")))
                .filteredOn(report -> report.toString().endsWith(".txt"))
                .hasSize(3)
                .allSatisfy(report ->
                        assertThat(report).content().contains("Tests run: 1, Failures: 0, Errors: 0, Skipped: 0"));
    }

    /** Repeats the request until it succeeds, because a busy machine may lose its leader, and returns the answer. */
    private static String changeVoters(BillingCluster cluster, String json) throws Exception {
        String[] body = new String[1];
        await("the change " + json + " succeeds", () -> {
            HttpResponse<String> response = cluster.application.send("POST", "/actuator/zab", json);
            body[0] = response.body();
            return response.statusCode() == 200;
        });
        return body[0];
    }

    /** Sends the body of a request only after the shutdown has begun. The application stores the body in zab. */
    private static void uploadDuringShutdown(BillingCluster cluster, Coordination other) throws Exception {
        try (Socket socket = new Socket("127.0.0.1", cluster.application.port())) {
            socket.setSoTimeout((int) DEADLINE.toMillis());
            socket.getOutputStream()
                    .write("POST /reports HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nContent-Length: 2\r\n\r\n"
                            .getBytes(US_ASCII));
            cluster.application.awaitOutput("Reading the report");

            cluster.application.terminate();
            cluster.application.awaitOutput("Commencing graceful shutdown");
            assertThat(other.lock("reports").tryAcquire(Duration.ZERO).get()).isEmpty();
            socket.getOutputStream().write("ok".getBytes(US_ASCII));

            assertThat(socket.getInputStream().readAllBytes())
                    .asString(US_ASCII)
                    .startsWith("HTTP/1.1 200")
                    .contains("Stored");
        }
    }

    private ChildProcess startMinimal(String boot, String id) throws IOException {
        Path home = Files.createTempDirectory(directory, "minimal");
        Files.writeString(
                home.resolve("zab.key"),
                identities.get(0).key() + identities.get(0).certificate());
        return ChildProcess.java(
                home,
                "-jar",
                jar("minimal", boot).toString(),
                id,
                "--zab.peers=" + Contexts.peers(1),
                "--zab.data-dir=data",
                "--zab.tls.shared-key=zab.key");
    }

    private static Path jar(String application, String boot) {
        return project.target(application + "-" + boot).resolve("application.jar");
    }

    private static List<String> entries(Path jar) throws IOException {
        try (ZipFile zip = new ZipFile(jar.toFile())) {
            return zip.stream().map(ZipEntry::getName).toList();
        }
    }
}
