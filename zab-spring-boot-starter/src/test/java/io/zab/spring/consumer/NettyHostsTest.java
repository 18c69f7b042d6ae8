package io.zab.spring.consumer;

import static io.zab.spring.consumer.ConsumerProject.read;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs applications that already use Netty 4.1 beside nodes, on the jars that Maven chooses for them. */
@Tag("long")
class NettyHostsTest {
    private static final Path PARENT = Path.of("../pom.xml");
    private static final Path SOURCES = Path.of("src/test/consumer/hosts");
    private static final String NETTY = "4.1.128.Final";
    private static final Map<String, String> HOSTS = new TreeMap<>(Map.of(
            "zookeeper", "org.apache.zookeeper:zookeeper:3.9.3",
            "reactor", "io.projectreactor.netty:reactor-netty-http:1.2.11",
            "grpc", "io.grpc:grpc-netty:1.75.0",
            "all", "io.netty:netty-all:" + NETTY));

    private static ConsumerProject project;
    private static Path directory;

    record Application(String host, String library, boolean zabFirst, boolean bom) {
        @Override
        public String toString() {
            return (zabFirst ? library + "+" + host : host + "+" + library) + (bom ? "+bom" : "");
        }

        String module() {
            return toString().replace('+', '_');
        }
    }

    static List<Application> applications() {
        List<Application> all = new ArrayList<>();
        for (String host : HOSTS.keySet()) {
            for (String library : List.of("zab-transport-netty", "zab-embedded")) {
                for (int variant = 0; variant < 4; variant++) {
                    all.add(new Application(host, library, variant % 2 == 0, variant >= 2));
                }
            }
        }
        return all;
    }

    @BeforeAll
    static void resolveClassPaths(@TempDir Path shared) throws Exception {
        project = ConsumerProject.withLibraries(shared);
        directory = Files.createDirectory(shared.resolve("hosts"));
        String bom = "<dependencyManagement><dependencies>"
                + dependency("io.netty:netty-bom:" + NETTY, "<type>pom</type><scope>import</scope>")
                + "</dependencies></dependencyManagement>";
        StringBuilder modules = new StringBuilder();
        for (Application each : applications()) {
            String zab = dependency(read(PARENT, "groupId") + ":" + each.library() + ":" + read(PARENT, "version"), "");
            String host = dependency(HOSTS.get(each.host()), "");
            HostDependenciesTest.writePom(
                    Files.createDirectory(directory.resolve(each.module())),
                    each.module(),
                    (each.bom() ? bom : "") + "<dependencies>" + (each.zabFirst() ? zab + host : host + zab)
                            + "</dependencies>");
            modules.append("<module>").append(each.module()).append("</module>");
        }
        HostDependenciesTest.writePom(
                directory, "hosts", "<packaging>pom</packaging><modules>" + modules + "</modules>");
        ChildProcess.maven(
                directory,
                project.repository,
                "org.apache.maven.plugins:maven-dependency-plugin:3.11.0:build-classpath",
                "-Dmdep.outputFile=path");
    }

    @AfterAll
    static void unlink() throws IOException {
        if (project != null) {
            project.unlinkRepository();
        }
    }

    @ParameterizedTest
    @MethodSource("applications")
    void hostConnectsBesideRunningNodes(Application application) throws Exception {
        Path folder = directory.resolve(application.module());
        String path = Files.readString(folder.resolve("path")) + File.pathSeparator + folder;
        String host = SOURCES.resolve(application.host()).resolve("Host.java").toString();
        String beside = SOURCES.resolve("Beside.java").toString();
        assertThat(ToolProvider.getSystemJavaCompiler()
                        .run(
                                null,
                                null,
                                null,
                                "-proc:none",
                                "-nowarn",
                                "-cp",
                                path,
                                "-d",
                                folder.toString(),
                                host,
                                beside))
                .isZero();

        try (ChildProcess process = ChildProcess.java(folder, "-cp", path, "Beside")) {
            process.awaitExit(0);
        }
    }

    private static String dependency(String coordinates, String more) {
        String[] parts = coordinates.split(":", -1);
        return "<dependency>" + HostDependenciesTest.coordinates(parts[0], parts[1], parts[2]) + more + "</dependency>";
    }
}
