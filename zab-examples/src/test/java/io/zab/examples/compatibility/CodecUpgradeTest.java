package io.zab.examples.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Codec;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@link Codec#records} writes, reads and refuses generated values and corrupt bytes exactly as the last release does. */
@Tag("long")
@Timeout(300)
class CodecUpgradeTest {
    private static final int SEEDS = 300;

    @TempDir
    static Path compiled;

    private static URLClassLoader released;
    private static URLClassLoader current;

    @BeforeAll
    @Timeout(660)
    static void loadBothReleases() throws Exception {
        URL tests = locationOf(CodecUpgradeTest.class);
        URL generated = compiled.toUri().toURL();
        URL jar = BaselineRelease.exampleJar().toUri().toURL();
        ClassLoader jdk = ClassLoader.getPlatformClassLoader();
        released = new URLClassLoader(new URL[] {tests, generated, jar}, jdk);
        current = new URLClassLoader(new URL[] {tests, generated, locationOf(Codec.class)}, jdk);
    }

    @AfterAll
    static void closeLoaders() throws IOException {
        if (released != null) {
            released.close();
            current.close();
        }
    }

    @Test
    void supportedTypesBehaveAsInTheRelease() throws Exception {
        for (Class<?> type : CodecShapes.SUPPORTED) {
            assertThat(compare(type.getName(), SEEDS))
                    .as("encoded values of %s", type)
                    .isGreaterThan(SEEDS / 3);
        }
    }

    @Test
    void largeHeadersBehaveAsInTheRelease() throws Exception {
        assertThat(compare(CodecShapes.Large.class.getName(), 6)).isEqualTo(6);
    }

    @Test
    void unsupportedTypesAreRefusedAsInTheRelease() throws Exception {
        for (Class<?> type : CodecShapes.UNSUPPORTED) {
            assertThat(compare(type.getName(), 1))
                    .as("encoded values of %s", type)
                    .isZero();
        }
    }

    @Test
    void recordsUpToTheWidestThatJavaAllowsBehaveAsInTheRelease() throws Exception {
        for (int width : List.of(100, 254)) {
            String components = IntStream.range(1, width)
                    .mapToObj(i -> (i % 3 == 0 ? "String" : i % 3 == 1 && width == 100 ? "long" : "int") + " c" + i)
                    .collect(Collectors.joining(", "));
            Path source = Files.writeString(
                    compiled.resolve("Wide" + width + ".java"),
                    "record Wide" + width + "(" + components + ", @io.zab.Since(2) int added) {}");
            String classPath = Path.of(locationOf(Codec.class).toURI()).toString();
            assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, "-cp", classPath, source.toString()))
                    .isZero();

            assertThat(compare("Wide" + width, 20)).isPositive();
        }
    }

    /** Returns the number of values that were encoded. */
    private static int compare(String type, int seeds) throws ReflectiveOperationException {
        int encoded = 0;
        for (long seed = 0; seed < seeds; seed++) {
            List<String> transcript = withoutAdvice(transcript(current, type, seed));
            assertThat(transcript)
                    .as("%s with seed %d", type, seed)
                    .isEqualTo(withoutAdvice(transcript(released, type, seed)));
            encoded += transcript.stream().anyMatch(line -> line.startsWith("encode: ")) ? 1 : 0;
        }
        return encoded;
    }

    /** Keeps the exception and the reason for which a type is refused. The advice after that sentence may be reworded. */
    private static List<String> withoutAdvice(List<String> transcript) {
        return transcript.stream()
                .map(line -> line.replaceFirst("^(refused: .*?)\\. [A-Z].*", "$1"))
                .toList();
    }

    @SuppressWarnings("unchecked")
    private static List<String> transcript(ClassLoader release, String type, long seed)
            throws ReflectiveOperationException {
        var transcript = (BiFunction<Class<?>, Long, List<String>>) release.loadClass(CodecTranscript.class.getName())
                .getConstructor()
                .newInstance();
        return transcript.apply(release.loadClass(type), seed);
    }

    private static URL locationOf(Class<?> type) {
        return type.getProtectionDomain().getCodeSource().getLocation();
    }
}
