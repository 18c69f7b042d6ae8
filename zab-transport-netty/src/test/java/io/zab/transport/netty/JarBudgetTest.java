package io.zab.transport.netty;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Limits the number and size of the jars that the core and this transport bring in. Counts the runtime class path as
 * Maven resolves it, which the build writes to a file before the tests run.
 */
class JarBudgetTest {
    private static final Path RESOLVED = Path.of("target", "runtime-classpath.txt");
    private static final int JARS_MAX = 14;
    private static final long BYTES_MAX = 6_000_000;

    @Test
    void coreAndTransportBringAtMostFourteenJarsAndSixMegabytes() throws IOException {
        List<Path> jars = jarsOfOthers();
        long bytes = jars.stream().mapToLong(JarBudgetTest::size).sum();

        System.out.printf("jar budget: %d of %d jars, %,d of %,d bytes%n", jars.size(), JARS_MAX, bytes, BYTES_MAX);
        jars.forEach(jar -> System.out.printf("  %,9d  %s%n", size(jar), jar.getFileName()));

        assertThat(jars).as("third-party jars").hasSizeLessThanOrEqualTo(JARS_MAX);
        assertThat(bytes).as("bytes of %s", jars).isLessThanOrEqualTo(BYTES_MAX);
    }

    /** The budget test would also pass if a required jar were excluded by mistake. */
    @Test
    void requiredJarsAreOnTheClassPath() throws IOException {
        assertThat(jarsOfOthers())
                .extracting(jar -> jar.getFileName().toString())
                .anyMatch(name -> name.startsWith("slf4j-api"))
                .anyMatch(name -> name.startsWith("protobuf-java"))
                .anyMatch(name -> name.startsWith("netty-handler"))
                .anyMatch(name -> name.startsWith("netty-transport-native-epoll") && name.contains("linux-x86_64"))
                .anyMatch(name -> name.startsWith("netty-transport-native-epoll") && name.contains("linux-aarch_64"));
    }

    /** Returns the third-party jars. zab-core may appear as a jar or, in the reactor, as a class directory. */
    private static List<Path> jarsOfOthers() throws IOException {
        assertThat(RESOLVED)
                .as("written by maven-dependency-plugin: mvn generate-test-resources")
                .exists();
        Path ours = Path.of("").toAbsolutePath().getParent();
        return Stream.of(Files.readString(RESOLVED).strip().split(Pattern.quote(File.pathSeparator)))
                .map(Path::of)
                .filter(entry -> !entry.startsWith(ours.resolve("zab-core")))
                .filter(entry -> !entry.getFileName().toString().startsWith("zab-core-"))
                .toList();
    }

    private static long size(Path jar) {
        try {
            return Files.size(jar);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
