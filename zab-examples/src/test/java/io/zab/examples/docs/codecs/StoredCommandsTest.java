package io.zab.examples.docs.codecs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The reader of stored commands in docs/reference/codecs.md. */
class StoredCommandsTest {
    @TempDir
    Path folder;

    static List<String> storedCommands(Path file) throws IOException {
        var lines = Files.readString(file).lines().map(String::strip);
        var commands = lines.filter(line -> !line.isEmpty()).toList();
        assertThat(commands).as("the commands in %s", file).isNotEmpty();
        return commands;
    }

    @Test
    void blankLinesAreSkipped() throws IOException {
        Path file = Files.writeString(folder.resolve("commands"), "\n0864 \r\n \t\n0801\n\n");

        assertThat(storedCommands(file)).containsExactly("0864", "0801");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "\n \n"})
    void fileWithoutCommandsFails(String text) throws IOException {
        Path file = Files.writeString(folder.resolve("commands"), text);

        assertThatThrownBy(() -> storedCommands(file))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining(file.toString());
    }
}
