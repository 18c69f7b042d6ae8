package io.zab.codec;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The JVM allows almost any character in a name, and Kotlin lets its users write such names. */
class LayoutNamesTest {
    private static final List<String> PARTS = List.of(
            "a",
            " ",
            "  ",
            ":",
            ": ",
            "since",
            " since ",
            "2",
            "#",
            "\n",
            "\r",
            "\t",
            "\0",
            "/",
            "0020",
            "constant",
            "record",
            "tag ",
            "\u2028",
            "\u0085",
            "\uFEFF",
            "\uD800",
            "\uD83D\uDE00",
            "\\",
            "$");

    /** Gives the name to a record, a component, an enum and a constant. */
    private static CodecLayout layoutWith(String name, int added) {
        var constant = new LayoutNode(name, 0, LayoutNode.CONSTANT, "", 1, List.of());
        var component = new LayoutNode(name, added, LayoutNode.ENUM, name, 1, List.of(constant));
        return new CodecLayout(new LayoutNode("value", 0, LayoutNode.RECORD, name, added + 1, List.of(component)));
    }

    @Test
    void everyNameSurvivesTheStoredText() {
        Random random = new Random(1);
        for (int i = 0; i < 20_000; i++) {
            StringBuilder name = new StringBuilder();
            random.ints(1 + random.nextInt(4), 0, PARTS.size()).forEach(part -> name.append(PARTS.get(part)));
            CodecLayout layout = layoutWith(name.toString(), 2 * random.nextInt(2));

            assertThat(CodecLayout.parse(new String(layout.toString().getBytes(UTF_8), UTF_8)))
                    .as("'%s'", name)
                    .isEqualTo(layout);
        }
    }

    /** Releases up to 0.18.0 wrote each name as it is. */
    private static CodecLayout parseUnescaped(String name) {
        return CodecLayout.parse("value: record %1$s\n  %1$s: enum %1$s\n    %1$s: constant\n".formatted(name));
    }

    @ParameterizedTest
    @ValueSource(strings = {"in progress", "a b c", "10:30", "größer als", "tag 1"})
    void unescapedNameOfAnEarlierReleaseIsRead(String name) {
        assertThat(parseUnescaped(name)).isEqualTo(layoutWith(name, 0));
    }

    @Test
    void unescapedNameThatResemblesAVersionIsNoChange() {
        String name = "member since 2020";

        assertThat(layoutWith(name, 0).misreadingsOfData(parseUnescaped(name), 1))
                .isEmpty();
    }

    @Test
    void innerSpaceIsNotEscapedSoThatLayoutFilesKeepTheirChecksums() {
        assertThat(layoutWith("in progress", 0).toString()).contains("    in progress: constant\n");
    }
}
