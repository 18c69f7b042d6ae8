package io.zab.spring.consumer;

import static io.zab.spring.consumer.ConsumerProject.LIBRARIES;
import static io.zab.spring.consumer.ConsumerProject.read;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import javax.xml.xpath.XPathFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.xml.sax.InputSource;

/** Maven keeps only the nearest declaration of an artifact, so its exclusions also affect an application's other libraries. */
@Tag("long")
class HostDependenciesTest {
    private static final Path PARENT = Path.of("../pom.xml");
    private static ConsumerProject project;

    private final StringBuilder modules = new StringBuilder();

    @TempDir
    Path directory;

    @BeforeAll
    static void install(@TempDir Path shared) throws Exception {
        project = ConsumerProject.withLibraries(shared);
    }

    @AfterAll
    static void unlink() throws IOException {
        if (project != null) {
            project.unlinkRepository();
        }
    }

    @Test
    void noLibraryPassesOnAThirdPartyDependencyWithExclusions() throws Exception {
        String offender = "//*[*[name()='exclusions'] and not(*[name()='optional']='true')]"
                + "/*[name()='artifactId' and .!='zab-micrometer']";
        for (String library : LIBRARIES) {
            var pom = new InputSource(project.installed(library, ".pom").toUri().toString());
            assertThat(XPathFactory.newInstance().newXPath().evaluate(offender, pom))
                    .as(library)
                    .isEmpty();
        }
    }

    @Test
    void addingALibraryRemovesNoArtifactInEitherOrder() throws Exception {
        addModule(
                "framework",
                dependency("io.netty", "netty-all", read(PARENT, "netty.version"))
                        + dependency("org.apache.zookeeper", "zookeeper", read(PARENT, "zookeeper.version"))
                        + dependency("io.micrometer", "micrometer-core", read(PARENT, "micrometer.version"))
                        + dependency(
                                "org.springframework.boot",
                                "spring-boot-health",
                                ConsumerProject.bootVersions().getLast()));
        // The framework's dependencies are then no nearer than those that the starter brings through the transport.
        addModule("adapter", dependency("example", "framework", "1"));
        addModule("host", dependency("example", "adapter", "1"));
        String host = dependency("example", "host", "1");
        addModule("alone", host);
        for (String library : LIBRARIES) {
            String zab = dependency(read(PARENT, "groupId"), library, read(PARENT, "version"));
            addModule(library + "-first", zab + host);
            addModule(library + "-last", host + zab);
        }
        writePom(directory, "all", "<packaging>pom</packaging><modules>" + modules + "</modules>");

        ChildProcess.maven(
                directory,
                project.repository,
                "org.apache.maven.plugins:maven-dependency-plugin:3.11.0:collect",
                "-DoutputFile=artifacts");

        List<String> before = artifactsOf("alone");
        assertThat(before).contains("io.netty:netty-codec-http:jar");
        for (String library : LIBRARIES) {
            for (String module : List.of(library + "-first", library + "-last")) {
                assertThat(artifactsOf(module)).as(module).containsAll(before);
            }
        }
    }

    /** Returns the coordinates without their versions and scopes. */
    private List<String> artifactsOf(String module) throws IOException {
        return Files.readAllLines(directory.resolve(module).resolve("artifacts")).stream()
                .map(line -> line.strip().replaceFirst(":[^:]+:(compile|runtime).*", ""))
                .toList();
    }

    private void addModule(String name, String dependencies) throws Exception {
        // Another version of a library may have other dependencies, so the host fixes the versions.
        String bom = "<dependencyManagement><dependencies><dependency>"
                + coordinates(
                        "org.springframework.boot",
                        "spring-boot-dependencies",
                        ConsumerProject.bootVersions().getLast())
                + "<type>pom</type><scope>import</scope></dependency></dependencies></dependencyManagement>";
        modules.append("<module>").append(name).append("</module>");
        writePom(
                Files.createDirectory(directory.resolve(name)),
                name,
                bom + "<dependencies>" + dependencies + "</dependencies>");
    }

    static void writePom(Path folder, String name, String body) throws IOException {
        Files.writeString(
                folder.resolve("pom.xml"),
                "<project><modelVersion>4.0.0</modelVersion>" + coordinates("example", name, "1") + body
                        + "</project>");
    }

    static String dependency(String group, String artifact, String version) {
        return "<dependency>" + coordinates(group, artifact, version) + "</dependency>";
    }

    static String coordinates(String group, String artifact, String version) {
        return "<groupId>%s</groupId><artifactId>%s</artifactId><version>%s</version>"
                .formatted(group, artifact, version);
    }
}
