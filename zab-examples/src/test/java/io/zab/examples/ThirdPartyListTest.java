package io.zab.examples;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ThirdPartyListTest {
    private static final Path LIST = Path.of("../zab-server/src/main/resources/META-INF/THIRD-PARTY.txt");

    @Test
    void listNamesExactlyTheLibrariesThatTheRunnableJarsBundle() throws Exception {
        List<String> listed = Pattern.compile("\\[(.+?)]")
                .matcher(Files.readString(LIST))
                .results()
                .map(group -> group.group(1).replace('.', '/'))
                .toList();
        // A repository stores a jar in GROUP/ARTIFACT/VERSION. zab's own modules are class folders or zab-*.jar.
        List<Path> bundled = Stream.of(Files.readString(Path.of("target/runtime-classpath.txt"))
                        .split(File.pathSeparator))
                .map(Path::of)
                .filter(jar -> jar.getFileName().toString().matches("(?!zab-).*\\.jar"))
                .map(jar -> jar.getParent().getParent().getParent())
                .toList();

        assertThat(bundled).isNotEmpty().allMatch(group -> listed.stream().anyMatch(group::endsWith), "in " + LIST);
        assertThat(listed).allMatch(name -> bundled.stream().anyMatch(group -> group.endsWith(name)), "bundled");
    }
}
