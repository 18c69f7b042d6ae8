package io.zab.examples.embedding;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.ZabNode;
import io.zab.recipes.Coordination;
import io.zab.testkit.transport.FreePorts;
import io.zab.transport.netty.NettyTransport;
import io.zab.transport.netty.Tls;
import java.io.File;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs a cluster in a JVM that has only the JDK modules that zab declares, as in an image built by jlink. */
@Tag("long")
class TrimmedRuntimeTest {
    @TempDir
    Path directory;

    @Test
    void coreAndRecipesRunAsModulesOnJavaBaseAlone() throws Exception {
        assertThat(runAsModules("memory", "io.zab.recipes"))
                .contains("received greeting", "core module: io.zab", "JDK modules: [java.base]");
    }

    @Test
    void transportRunsAsAModuleWithTheModulesItDeclares() throws Exception {
        assertThat(runAsModules("tcp", "io.zab.recipes,io.zab.transport.netty"))
                .contains(
                        "received greeting",
                        "core module: io.zab",
                        "JDK modules: [java.base, java.logging, jdk.unsupported]");
    }

    @Test
    void tlsNeedsNoFurtherJdkModule() throws Exception {
        Tls.createSharedKey(directory.resolve("cluster.key"));

        assertThat(runAsModules("tls", "io.zab.recipes,io.zab.transport.netty"))
                .contains("received greeting", "core module: io.zab");
    }

    @Test
    void runsOnTheClassPathWithTheSameJdkModules() throws Exception {
        String classPath = location(EmbeddingApplication.class) + File.pathSeparator + libraries();

        assertThat(run("tcp", "--limit-modules", "java.logging,jdk.unsupported", "-cp", classPath))
                .contains("received greeting", "JDK modules: [java.base, java.logging, jdk.unsupported]");
    }

    @Test
    void tlsRunsInTheImageThatTheManualLinks() throws Exception {
        Path image = directory.resolve("runtime");
        String[] options = Files.readAllLines(Path.of("../docs/develop/embed.md")).stream()
                .filter(line -> line.startsWith("jlink "))
                .flatMap(line -> Stream.of(line.split(" ")).skip(1))
                .map(word -> word.replace("target/runtime", image.toString()))
                .toArray(String[]::new);
        assertThat(ToolProvider.findFirst("jlink").orElseThrow().run(System.out, System.err, options))
                .isZero();
        Tls.createSharedKey(directory.resolve("cluster.key"));
        String classPath = location(EmbeddingApplication.class) + File.pathSeparator + libraries();

        assertThat(runIn(image, "tls", "-cp", classPath)).contains("received greeting");
    }

    @Test
    void loadsOnlyOneFlightRecorderClassWithoutARecording() throws Exception {
        String classPath = location(EmbeddingApplication.class) + File.pathSeparator + libraries();

        assertThat(run("memory", "-verbose:class", "-cp", classPath).lines())
                .noneMatch(line -> line.contains("JfrEvents"))
                .filteredOn(line -> line.contains(" jdk.jfr."))
                .singleElement()
                .asString()
                .contains(" jdk.jfr.FlightRecorder ");
    }

    private String runAsModules(String transport, String modules) throws Exception {
        return run(
                transport,
                "--module-path",
                libraries(),
                "--add-modules",
                modules,
                "--limit-modules",
                modules,
                "-cp",
                location(EmbeddingApplication.class));
    }

    /** Returns zab's three libraries and their runtime dependencies, without JSpecify, which must be optional. */
    private static String libraries() throws URISyntaxException {
        List<String> path = new ArrayList<>(
                List.of(location(ZabNode.class), location(Coordination.class), location(NettyTransport.class)));
        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(entry -> new File(entry).getName().matches("(netty|protobuf-java|slf4j-api)-.*"))
                .forEach(path::add);
        return String.join(File.pathSeparator, path);
    }

    private static String location(Class<?> type) throws URISyntaxException {
        return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI())
                .toString();
    }

    private String run(String transport, String... options) throws Exception {
        return runIn(Path.of(System.getProperty("java.home")), transport, options);
    }

    /** Runs the application, checks that it exits with status 0, and returns its output. */
    private String runIn(Path javaHome, String transport, String... options) throws Exception {
        List<Integer> ports = FreePorts.ports(3);
        String peers = "1=127.0.0.1:" + ports.get(0) + ",2=127.0.0.1:" + ports.get(1) + ",3=127.0.0.1:" + ports.get(2);
        List<String> command = new ArrayList<>(List.of(
                javaHome.resolve("bin/java").toString(), "-Xmx512m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
        command.addAll(List.of(options));
        command.addAll(List.of(EmbeddingApplication.class.getName(), transport, directory.toString(), peers));
        Path output = directory.resolve("output.txt");
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            boolean ended = process.waitFor(3, TimeUnit.MINUTES);
            String printed = Files.readString(output);
            assertThat(ended && process.exitValue() == 0).as(printed).isTrue();
            return printed;
        } finally {
            process.destroyForcibly().waitFor(30, TimeUnit.SECONDS);
        }
    }
}
