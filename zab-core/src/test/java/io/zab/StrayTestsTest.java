package io.zab;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Fails for a test file outside every module and sample, because no build would compile or run it. */
class StrayTestsTest {
    private static final Pattern MODULE = Pattern.compile("<module>(.*?)</module>");
    private static final Pattern JUNIT = Pattern.compile("(?m)^import (static )?(org\\.junit|kotlin\\.test)\\.");

    @Test
    @Tag("integration") // A reader who runs the default tier may have a project of their own in the clone.
    void everyTestFileLiesInAModuleOrASample() throws IOException {
        assertThat(strayTests(Path.of("..")))
                .as("No build runs these tests. Move each to src/test/java of a module or a sample."
                        + " Keep projects of your own outside the clone")
                .isEmpty();
    }

    @Test
    void findsTestsOutsideTheSourceFoldersOfTheBuilds(@TempDir Path root) throws IOException {
        List<String> strays = List.of(
                "ATest.java",
                "copy/core/src/test/java/ATest.java",
                "core/src/test/ATest.java",
                "samples/no-pom/src/test/kotlin/ATest.kt",
                "unlisted/src/test/java/ATest.java");
        List<String> others = List.of(
                "core/src/test/java/ATest.java",
                "core/target/ATest.java",
                "samples/one/pom.xml",
                "samples/one/src/test/kotlin/ATest.kt",
                "unlisted/pom.xml",
                "worktree/.git",
                "worktree/ATest.java");
        for (String name : Stream.concat(strays.stream(), others.stream()).toList()) {
            Files.createDirectories(root.resolve(name).getParent());
            Files.createFile(root.resolve(name));
        }
        Files.writeString(root.resolve("pom.xml"), "<module>core</module>");
        Path unnamed = Files.writeString(root.resolve("Checks.java"), "import org.junit.jupiter.api.Test;");

        assertThat(strayTests(root))
                .containsExactlyInAnyOrderElementsOf(
                        Stream.concat(strays.stream().map(root::resolve), Stream.of(unnamed))
                                .toList());
    }

    @Test
    void acceptsAProgramThatIsNotSavedAsUtf8(@TempDir Path root) throws IOException {
        Files.createDirectory(root.resolve("samples"));
        Files.createFile(root.resolve("pom.xml"));
        Files.writeString(root.resolve("Latin.java"), "// caf\u00e9", ISO_8859_1);
        Files.writeString(root.resolve("Wide.java"), "class Wide {}", UTF_16);

        assertThat(strayTests(root)).isEmpty();
    }

    private static List<Path> strayTests(Path root) throws IOException {
        List<Path> projects = new ArrayList<>(children(root.resolve("samples")));
        projects.removeIf(sample -> !Files.exists(sample.resolve("pom.xml")));
        MODULE.matcher(Files.readString(root.resolve("pom.xml")))
                .results()
                .forEach(module -> projects.add(root.resolve(module.group(1))));
        List<Path> compiled = projects.stream()
                .flatMap(project -> Stream.of("src/main/java", "src/test/java", "src/test/kotlin")
                        .map(project::resolve))
                .toList();
        return testsBelow(root, compiled);
    }

    private static List<Path> testsBelow(Path folder, List<Path> compiled) throws IOException {
        List<Path> tests = new ArrayList<>();
        for (Path path : children(folder)) {
            String name = path.getFileName().toString();
            if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
                boolean foreign = name.equals("target") || name.startsWith(".") || Files.exists(path.resolve(".git"));
                if (!foreign && !compiled.contains(path)) {
                    tests.addAll(testsBelow(path, compiled));
                }
            } else if (name.matches(".*Tests?\\.(java|kt)")
                    || (name.matches(".*\\.(java|kt)")
                            && JUNIT.matcher(Files.readString(path, ISO_8859_1)).find())) {
                tests.add(path);
            }
        }
        return tests;
    }

    private static List<Path> children(Path folder) throws IOException {
        try (Stream<Path> paths = Files.list(folder)) {
            return paths.filter(Files::isReadable).toList();
        }
    }
}
