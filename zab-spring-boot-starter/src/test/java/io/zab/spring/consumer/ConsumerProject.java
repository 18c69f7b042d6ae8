package io.zab.spring.consumer;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.xml.xpath.XPathExpressionException;
import javax.xml.xpath.XPathFactory;
import org.springframework.util.FileSystemUtils;
import org.xml.sax.InputSource;

/** Installs zab into a temporary Maven repository, and builds samples and src/test/consumer against it. */
final class ConsumerProject {
    static final List<String> LIBRARIES = List.of(
            "zab-core",
            "zab-transport-netty",
            "zab-recipes",
            "zab-embedded",
            "zab-zookeeper",
            "zab-sqlite",
            "zab-testkit",
            "zab-micrometer",
            "zab-http",
            "zab-spring-boot-starter");

    private static final Path MODULE = Path.of("").toAbsolutePath();
    private static final Path ROOT = MODULE.getParent();

    private final Path directory;
    final Path repository;
    private final String version;
    private final Path group;

    private ConsumerProject(Path directory) throws Exception {
        this.directory = directory;
        this.repository = directory.resolve("repository");
        this.version = read(ROOT.resolve("pom.xml"), "version");
        this.group = Path.of(read(ROOT.resolve("pom.xml"), "groupId").replace('.', '/'));
        linkRepository();
    }

    /** Runs the release build, and builds the applications of {@link ConsumerProjectTest}. */
    static ConsumerProject withApplications(Path directory) throws Exception {
        ConsumerProject project = new ConsumerProject(directory);
        project.install(true);
        project.buildApplications();
        return project;
    }

    /** Builds one sample, which is much faster. */
    static ConsumerProject withSample(Path directory, String name) throws Exception {
        ConsumerProject project = withLibraries(directory);
        ChildProcess.maven(project.target(project.copySample(name, name)).getParent(), project.repository, "package");
        return project;
    }

    /** Only installs the libraries. */
    static ConsumerProject withLibraries(Path directory) throws Exception {
        ConsumerProject project = new ConsumerProject(directory);
        project.install(false);
        return project;
    }

    static List<String> bootVersions() throws XPathExpressionException {
        return List.of(
                read(MODULE.resolve("pom.xml"), "spring-boot.oldest.version"),
                read(ROOT.resolve("pom.xml"), "spring-boot.version"));
    }

    /** Returns an installed file. The suffix is {@code .pom} or {@code -sources.jar}, for example. */
    Path installed(String artifact, String suffix) {
        return repository.resolve(group).resolve(Path.of(artifact, version, artifact + "-" + version + suffix));
    }

    /** Returns the jar in the build folder from which it was installed. */
    Path built(String artifact) {
        return directory.resolve(Path.of("zab", artifact, "target", artifact + "-" + version + ".jar"));
    }

    Path target(String application) {
        return directory.resolve(Path.of("consumer", application, "target"));
    }

    /** Links everything but zab from the outer build's repository, so that nothing is downloaded twice. */
    private void linkRepository() throws IOException {
        // Surefire sets the property.
        Path outer =
                Path.of(System.getProperty("localRepository", System.getProperty("user.home") + "/.m2/repository"));
        Path level = Path.of("");
        for (Path name : group) {
            if (Files.isDirectory(outer.resolve(level))) {
                linkChildren(outer.resolve(level), repository.resolve(level), name.toString());
            }
            level = level.resolve(name);
        }
    }

    /** Removes the links before JUnit deletes the directory, because it warns about each of them. */
    void unlinkRepository() throws IOException {
        try (Stream<Path> files = Files.walk(repository, group.getNameCount())) {
            for (Path link : files.filter(Files::isSymbolicLink).toList()) {
                Files.delete(link);
            }
        }
    }

    private static void linkChildren(Path from, Path to, String except) throws IOException {
        Files.createDirectories(to);
        for (Path child : list(from)) {
            if (!child.endsWith(except)) {
                Files.createSymbolicLink(to.resolve(child.getFileName()), child.toAbsolutePath());
            }
        }
    }

    /**
     * Runs the build on a copy of the checkout, because the outer build is still using the original. The copy
     * includes the classes that the outer build has just compiled, which saves compiling them again.
     */
    private void install(boolean release) throws Exception {
        Path copy = directory.resolve("zab");
        copy(ROOT.resolve("pom.xml"), copy.resolve("pom.xml"));
        copy(ROOT.resolve("LICENSE"), copy.resolve("LICENSE"));
        copy(ROOT.resolve(".mvn/maven.config"), copy.resolve(".mvn/maven.config"));
        for (Path module : list(ROOT)) {
            String name = module.getFileName().toString();
            if (Files.exists(module.resolve("pom.xml"))) {
                for (String part : partsOf(name)) {
                    copy(module.resolve(part), copy.resolve(name).resolve(part));
                }
            }
        }
        ChildProcess.maven(
                copy,
                repository,
                release ? "-Prelease" : "-P!release",
                "-Dmaven.main.skip",
                "-Dmaven.test.skip",
                "-Djapicmp.skip",
                "--projects=zab-bom,zab-http-core," + String.join(",", LIBRARIES),
                "install");
        // It is not published, so no application may need it.
        FileSystemUtils.deleteRecursively(repository.resolve(group).resolve("zab-http-core"));
    }

    private static List<String> partsOf(String module) {
        if (module.equals("zab-http")) {
            // The outer build compiles it after this module, and its classes come from zab-http-core.
            return List.of("pom.xml", "src/main");
        }
        return LIBRARIES.contains(module) || module.equals("zab-http-core")
                ? List.of("pom.xml", "src/main", "target/classes")
                : List.of("pom.xml");
    }

    /** Builds one Spring Boot application of src/test/consumer, and returns its jar. */
    Path buildApplication(String name, String boot) throws Exception {
        Path target = target(copyApplication(name, boot));
        ChildProcess.maven(target.getParent(), repository, "package");
        return target.resolve("application.jar");
    }

    private void buildApplications() throws Exception {
        List<String> modules = new ArrayList<>(List.of(copySample("plain", "plain"), copySample("quarkus", "quarkus")));
        modules.add(copyPlainWithJUnit());
        modules.add(copySample("replicated-state", "replicated-state"));
        for (String boot : bootVersions()) {
            modules.add(copyApplication("minimal", boot));
            modules.add(copyApplication("billing", boot));
            modules.add(copyShop(boot));
            modules.add(copyApplication("outbox", boot));
        }
        Path consumer = directory.resolve("consumer");
        Files.writeString(consumer.resolve("pom.xml"), """
                <project>
                  <modelVersion>4.0.0</modelVersion>
                  <groupId>example</groupId>
                  <artifactId>applications</artifactId>
                  <version>1</version>
                  <packaging>pom</packaging>
                  <modules>%s</modules>
                </project>
                """.formatted(
                        modules.stream().collect(Collectors.joining("</module><module>", "<module>", "</module>"))));
        ChildProcess.maven(
                consumer, repository, "-Paot", "-DincludeScope=test", "-Dquarkus.analytics.disabled=true", "package");
    }

    private String copySample(String name, String module) throws IOException {
        for (String part : List.of("pom.xml", "src")) {
            copy(ROOT.resolve(Path.of("samples", name, part)), target(module).resolveSibling(part));
        }
        return module;
    }

    /** Copies the plain sample, and adds JUnit and a first test as the README says. */
    private String copyPlainWithJUnit() throws Exception {
        String module = copySample("plain", "plain-tested");
        Path pom = target(module).resolveSibling("pom.xml");
        String junit = """
                <dependency>
                  <groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><version>%s</version><scope>test</scope>
                </dependency>
                """.formatted(read(ROOT.resolve("pom.xml"), "junit.version"));
        Files.writeString(
                pom,
                Files.readString(pom)
                        .replace(">plain<", ">" + module + "<")
                        .replaceFirst("(?s)(.*)</dependencies>", "$1" + junit + "</dependencies>"));
        Files.writeString(
                Files.createDirectories(pom.resolveSibling("src/test/java")).resolve("FirstTest.java"),
                "class FirstTest { @org.junit.jupiter.api.Test void runs() {} }");
        return module;
    }

    private String copyShop(String boot) throws IOException {
        String module = copySample("spring-boot", "shop-" + boot);
        Path pom = target(module).resolveSibling("pom.xml");
        Files.writeString(
                pom,
                Files.readString(pom)
                        .replaceFirst("<version>[^<]*", "<version>" + boot)
                        .replace(">shop<", ">" + module + "<"));
        return module;
    }

    private String copyApplication(String name, String boot) throws Exception {
        String shedLock = read(MODULE.resolve("pom.xml"), "shedlock.version");
        String modulith = read(MODULE.resolve("pom.xml"), "modulith.version");
        String module = name + "-" + boot;
        Path pom = directory.resolve(Path.of("consumer", module, "pom.xml"));
        copy(MODULE.resolve("src/test/consumer").resolve(name), pom.getParent());
        Files.writeString(
                pom,
                Files.readString(pom)
                        .replace("@zab.version@", version)
                        .replace("@boot.version@", boot)
                        .replace("@modulith.version@", modulith)
                        .replace("@shedlock.version@", shedLock));
        return module;
    }

    static String read(Path pom, String element) throws XPathExpressionException {
        return XPathFactory.newInstance()
                .newXPath()
                .evaluate(
                        "(//*[local-name()='" + element + "'])[1]",
                        new InputSource(pom.toUri().toString()));
    }

    static List<Path> list(Path folder) throws IOException {
        try (Stream<Path> children = Files.list(folder)) {
            return children.toList();
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        if (Files.isDirectory(from)) {
            for (Path child : list(from)) {
                copy(child, to.resolve(child.getFileName()));
            }
        } else {
            Files.createDirectories(to.getParent());
            Files.copy(from, to);
        }
    }
}
