package io.zab.spring.consumer;

import static io.zab.spring.Contexts.DEADLINE;
import static io.zab.spring.Contexts.await;
import static io.zab.spring.consumer.ConsumerProject.read;
import static io.zab.spring.consumer.HostDependenciesTest.dependency;
import static io.zab.spring.consumer.HostDependenciesTest.writePom;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Backups;
import io.zab.testkit.transport.FreePorts;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Operates applications through the installed zab-http, on the jars that Maven chooses for them. */
@Tag("long")
class HttpHostsTest {
    private static final Path PARENT = Path.of("../pom.xml");
    private static final Path SOURCES = Path.of("src/test/consumer/port");
    private static final List<String> JETTY_VERSIONS = List.of("9.4.57.v20241219", "11.0.25", "12.0.25");
    private static final String JACKSON = "2.13.5";
    private static final String TOKEN = "operator-0123456789";
    private static final int SIGTERM_STATUS = 143;
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    private static ConsumerProject project;
    private static Path hosts;
    private static Path zab;

    private final String address = "127.0.0.1:" + FreePorts.ports(1).get(0);
    private final Map<String, String> variables = new HashMap<>(Map.of(
            "ZAB_STANDALONE", "true",
            "ZAB_DATA_DIR", "data",
            "ZAB_HTTP_ADDRESS", address,
            "ZAB_HTTP_TOKENS", "tokens"));

    @TempDir
    Path directory;

    @BeforeAll
    static void resolveClassPaths(@TempDir Path shared) throws Exception {
        project = ConsumerProject.withLibraries(shared);
        zab = ServerArchive.install(Files.createDirectory(shared.resolve("server")));
        hosts = Files.createDirectory(shared.resolve("hosts"));
        StringBuilder modules = new StringBuilder(addHost("alone", ""));
        for (String jetty : JETTY_VERSIONS) {
            modules.append(addHost(
                    "jetty-" + jetty,
                    dependency("org.eclipse.jetty", "jetty-server", jetty)
                            + dependency("com.fasterxml.jackson.core", "jackson-databind", JACKSON)
                            + dependency("com.fasterxml.jackson.jr", "jackson-jr-objects", JACKSON)
                            + dependency("io.micrometer", "micrometer-registry-prometheus", "1.12.13")));
        }
        writePom(hosts, "hosts", "<packaging>pom</packaging><modules>" + modules + "</modules>");
        ChildProcess.maven(
                hosts,
                project.repository,
                "org.apache.maven.plugins:maven-dependency-plugin:3.11.0:build-classpath",
                "-Dmdep.outputFile=path");
    }

    private static String addHost(String name, String libraries) throws Exception {
        String port = dependency(read(PARENT, "groupId"), "zab-http", read(PARENT, "version"));
        String logger = dependency("org.slf4j", "slf4j-simple", read(PARENT, "slf4j.version"));
        writePom(
                Files.createDirectory(hosts.resolve(name)),
                name,
                "<dependencies>" + port + logger + libraries + "</dependencies>");
        return "<module>" + name + "</module>";
    }

    @AfterAll
    static void unlink() throws IOException {
        if (project != null) {
            project.unlinkRepository();
        }
    }

    @ParameterizedTest
    @FieldSource("JETTY_VERSIONS")
    void portServesBesideAnotherJettyAndAnOldJacksonAndMicrometer(String jetty) throws Exception {
        String path = compile("jetty-" + jetty, "-cp", "example/port/OldLibraries.java");

        try (ChildProcess host = start("-cp", path, "example.port.OldLibraries")) {
            assertOperable(host);
            assertThat(host.output()).contains("Answered by Jetty(" + jetty, "Jackson " + JACKSON, "orders_total 1.0");
            assertStopsCleanly(host);
        }
    }

    @Test
    void portServesOnTheModulePath() throws Exception {
        String path = compile("alone", "-p", "module-info.java");

        try (ChildProcess host = start("-p", path, "-m", "example.port/example.port.Service")) {
            assertOperable(host);
            assertStopsCleanly(host);
        }
    }

    @Test
    void portNeedsOnlyTheJdkModulesThatTheReferenceLists() throws Exception {
        String path = compile("alone", "-cp", "example/port/Service.java");
        String modules = "--limit-modules=java.base,java.logging,jdk.unsupported,jdk.management";

        try (ChildProcess host = start(modules, "-cp", path, "example.port.Service")) {
            assertOperable(host);
            assertStopsCleanly(host);
        }
    }

    @Test
    void scrapeHasZabsMetersWithoutTheJdksManagementModules() throws Exception {
        String path = compile("alone", "-cp", "example/port/Service.java");

        try (ChildProcess host =
                start("--limit-modules=java.logging,jdk.unsupported", "-cp", path, "example.port.Service")) {
            host.awaitOutput("operator's port at http://" + address);
            assertThat(get("/metrics").body()).contains("zab_epoch").doesNotContain("jvm_");
            assertStopsCleanly(host);
        }
    }

    @Test
    void portIgnoresTheSettingsOfTheApplicationsPrometheusClientAndJetty() throws Exception {
        String path = compile("alone", "-cp", "example/port/Service.java");
        variables.put("IO_PROMETHEUS_EXPORTER_HTTP_SERVER_PORT", "9401");
        variables.put("PROMETHEUS_CONFIG", "missing.properties");

        try (ChildProcess host =
                start("-Dprometheus.config=missing.properties", "-DSTOP.PORT=0", "-cp", path, "example.port.Service")) {
            assertOperable(host);
            assertStopsCleanly(host);
        }
    }

    @ParameterizedTest
    @MethodSource("io.zab.spring.consumer.ConsumerProject#bootVersions")
    void portServesFromSpringBootsJarAndLeavesTheApplicationsPortAlone(String boot) throws Exception {
        try (ChildProcess host = start(
                "-jar",
                project.buildApplication("operated", boot).toString(),
                "--server.address=127.0.0.1",
                "--server.port=0",
                "--management.endpoints.web.exposure.include=prometheus")) {
            assertOperable(host);
            assertThat(host.send("GET", "/actuator/prometheus", "").body()).contains("zab_epoch");
            assertThat(host.send("GET", "/webjars/uplot/1.6.30/dist/uPlot.min.css", "")
                            .statusCode())
                    .isEqualTo(404);
            assertStopsCleanly(host);
        }
    }

    /** Compiles the service and one more file, and returns the class path or module path that runs them. */
    private String compile(String host, String pathOption, String file) throws IOException {
        String jars = Files.readString(hosts.resolve(host).resolve("path"));
        String classes = directory.resolve("classes").toString();
        String service = SOURCES.resolve("example/port/Service.java").toString();
        String[] arguments = {
            "-proc:none",
            "-nowarn",
            pathOption,
            jars,
            "-d",
            classes,
            service,
            SOURCES.resolve(file).toString()
        };
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments))
                .isZero();
        return jars + File.pathSeparator + classes;
    }

    private ChildProcess start(String... arguments) throws IOException {
        Files.writeString(directory.resolve("tokens"), TOKEN + " read,write,admin\n");
        Files.writeString(directory.resolve("token"), TOKEN);
        // The application's own Prometheus client would read this file.
        Files.writeString(
                Files.createDirectories(directory.resolve("classes")).resolve("prometheus.properties"),
                "io.prometheus.exporter.includeCreatedTimestamps=true\n");
        return ChildProcess.java(directory, variables, arguments);
    }

    private void assertOperable(ChildProcess host) throws Exception {
        host.awaitOutput("operator's port at http://" + address);
        await("the node is ready", () -> get("/health/ready").statusCode() == 200);
        assertThat(get("/health/live").statusCode()).isEqualTo(200);
        assertThat(get("/metrics").body())
                .contains("zab_epoch", "jvm_memory_used_bytes", "jvm_gc_")
                .doesNotContain("orders_total");

        assertThat(Pattern.compile("\"(live/[^\"]+)\"").matcher(get("/").body()).results())
                .map(link -> "/" + link.group(1))
                .contains("/live/page.js", "/live/uplot.js", "/live/uplot.css")
                .allSatisfy(file -> assertThat(get(file).statusCode()).as(file).isEqualTo(200));
        assertThat(get("/live/uplot.js").body()).contains("var uPlot=");
        assertThat(get("/live/charts.js").body()).contains("new uPlot(");
        assertThat(get("/live/state").statusCode()).isEqualTo(401);
        assertThat(get("/live/state", "Authorization", "Bearer " + TOKEN).body())
                .contains("\"samples\"");

        assertThat(command("status")).containsIgnoringCase("leading");
        command("backup", "--out", "backup");
        Backups.verify(directory.resolve("backup"));
    }

    private static void assertStopsCleanly(ChildProcess host) throws Exception {
        host.terminate();
        assertThat(host.awaitExit(SIGTERM_STATUS))
                .doesNotContain("ERROR", "\tat ", "io.zab.http.internal.jetty", "io.zab.http.internal.micrometer");
    }

    private String command(String... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of(zab.toString()));
        command.addAll(List.of(arguments));
        command.addAll(List.of("--server", address, "--token-file", "token", "--timeout", "" + DEADLINE.toMillis()));
        try (ChildProcess process = new ChildProcess(directory, command)) {
            return process.awaitExit(0);
        }
    }

    private HttpResponse<String> get(String path, String... header) throws Exception {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://" + address + path))
                .version(HttpClient.Version.HTTP_1_1)
                .timeout(DEADLINE);
        if (header.length > 0) {
            request.headers(header);
        }
        return HTTP.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }
}
