package io.zab.transport.netty;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.transport.netty.codec.MessageCodecTest;
import io.zab.transport.netty.codec.WireFormatTest;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs the transport in a second JVM on other versions of Netty and protobuf-java, which the pom copies. */
@Tag("long")
class LibraryVersionsTest {
    private static final Path LIBRARIES = Path.of("target", "libraries");
    private static final String[] CONFORMANCE = {
        NettyConformanceTest.class.getName(), NettyNioConformanceTest.class.getName(),
        WireFormatTest.class.getName(), MessageCodecTest.class.getName()
    };

    private final List<Path> classPath =
            new ArrayList<>(Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                    .map(Path::of)
                    .toList());

    @TempDir
    Path directory;

    /** The default tier runs the other suites on these versions. */
    @Test
    void conformsOnNetty42AndProtobuf4() throws Exception {
        assertThat(run(SuiteRunner.class, NettyConformanceTest.class.getName()))
                .contains("netty-transport=4.2.", "protobuf 4.");
    }

    @Test
    void conformsOnNetty41AndProtobuf325() throws Exception {
        replace("netty-", "oldest");
        replace("protobuf-java-", "oldest");

        assertThat(run(SuiteRunner.class, CONFORMANCE)).contains("netty-transport=4.1.", "protobuf 3.25.");
    }

    @Test
    void tlsWorksOnNetty41() throws Exception {
        replace("netty-", "oldest");

        assertThat(run(SuiteRunner.class, TlsConformanceTest.WithPem.class.getName(), TlsLimitsTest.class.getName()))
                .contains("netty-transport=4.1.");
    }

    /** A shared port moves connections between event loops, which Netty 4.2 has rewritten. */
    @Test
    void portsAreSharedOnNetty41() throws Exception {
        replace("netty-", "oldest");

        assertThat(run(SuiteRunner.class, SharedPortTest.class.getName())).contains("netty-transport=4.1.");
    }

    @Test
    void plaintextNeedsNoTlsHandler() throws Exception {
        classPath.removeIf(jar -> hasPrefix(jar, "netty-handler-"));

        assertThat(run(LinkProbe.class)).contains("linked with");
    }

    @Test
    void usesEpollAndLeavesNoThreadsOnNetty41() throws Exception {
        replace("netty-", "oldest");

        assertThat(run(LinkProbe.class))
                .contains(OS.LINUX.isCurrentOs() ? "linked with epoll" : "linked with NIO", "threads left: []")
                .doesNotContain("mixed versions");
    }

    /** Maven resolves this mix for an application that also depends on grpc-netty. */
    @Test
    void warnsAndUsesNioWithMixedNettyJars() throws Exception {
        replace("netty-transport-native-unix-common-", "oldest");

        assertThat(run(LinkProbe.class))
                .containsOnlyOnce("epoll is unavailable because the Netty jars have mixed versions")
                .contains("netty-transport 4.2.", "netty-transport-native-unix-common 4.1.", "linked with NIO");
    }

    @Test
    void namesTheJarsOfAMixThatCannotWork() throws Exception {
        replace("netty-common-", "oldest");

        assertThat(run(LinkProbe.class))
                .containsPattern("not started: .*at one version, but found netty-common 4.1.*netty-transport 4.2")
                .contains("threads left: []");
    }

    @Test
    void namesANettyThatIsTooOld() throws Exception {
        replace("netty-", "oldest");
        replace("netty-transport-4", "too-old");

        assertThat(run(LinkProbe.class))
                .containsPattern("not started: .*needs Netty 4.1.100 or newer.*netty-transport 4.1.86.Final");
    }

    @Test
    void namesAProtobufThatIsTooOld() throws Exception {
        replace("protobuf-java-", "too-old");

        assertThat(run(LinkProbe.class))
                .containsPattern("not started: .*needs protobuf-java 3.25.*found protobuf-java 3.21.12");
    }

    /** Replaces the jars whose names start with {@code prefix} by those in a folder of other versions. */
    private void replace(String prefix, String folder) throws IOException {
        assertThat(LIBRARIES.resolve(folder))
                .as("written by maven-dependency-plugin: mvn -Plong generate-test-resources")
                .isDirectory();
        classPath.removeIf(jar -> hasPrefix(jar, prefix));
        try (Stream<Path> jars = Files.list(LIBRARIES.resolve(folder))) {
            jars.filter(jar -> hasPrefix(jar, prefix)).forEach(classPath::add);
        }
    }

    private static boolean hasPrefix(Path jar, String prefix) {
        return String.valueOf(jar.getFileName()).startsWith(prefix);
    }

    /** Runs a main class, checks that it exits with status 0, and returns its output. */
    private String run(Class<?> main, String... args) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx1g",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-Dio.netty.leakDetection.level=paranoid",
                "-cp",
                String.join(
                        File.pathSeparator,
                        classPath.stream().map(Path::toString).toList()),
                main.getName()));
        command.addAll(List.of(args));
        Path output = directory.resolve("output.txt");
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            boolean ended = process.waitFor(5, TimeUnit.MINUTES);
            String printed = Files.readString(output);
            assertThat(ended && process.exitValue() == 0).as(printed).isTrue();
            return printed;
        } finally {
            process.destroyForcibly();
        }
    }
}
