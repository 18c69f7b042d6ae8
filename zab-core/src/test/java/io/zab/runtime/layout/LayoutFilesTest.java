package io.zab.runtime.layout;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.codec.CodecLayout;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which pairs of releases misread each other. A slash in a layout stands for a line break. */
class LayoutFilesTest {
    private static final CodecLayout FIRST =
            layout("Book/    seat: String/  tag 8: record Ping", "ECONOMY: constant/      FIRST");

    private static CodecLayout layout(String records, String constants) {
        String text = "value: sealed Command/  tag 1: record " + records
                + "/  tag 9: record Upgrade/    cabin: enum Cabin/      " + constants + ": constant";
        return CodecLayout.parse(text.replace('/', '\n'));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            BookV1/    seat: String/  tag 2: record Book since 2/  tag 8: record Ping | ECONOMY: constant/      FIRST: constant/      PREMIUM
            Book/    label: String/    seat since 2: int/  tag 8: record Ping         | ECONOMY: constant/      FIRST: constant/      PREMIUM
            BookV1/    seat: String/  tag 2: record Book since 2/  tag 8: record Ping | ECONOMY
            BookV1/    seat: String/  tag 2: record Book since 2                      | ECONOMY: constant/      FIRST
            """)
    void reusedNameBesideAnAddedOrDeletedChoiceIsMisreadInNeitherDirection(String records, String constants) {
        CodecLayout second = layout(records, constants);

        for (int active = 1; active <= 2; active++) {
            assertThat(second.misreadingsOfData(FIRST, active)).isEmpty();
            assertThat(FIRST.misreadingsOfData(second, active)).isEmpty();
            assertThat(second.conflictsWith(FIRST, active)).isEmpty();
            assertThat(FIRST.conflictsWith(second, active)).isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Ping/    seat: String/  tag 8: record Book | Ping took tag 1
            Ping/    seat: String                      | Ping took tag 1
            Book/    seat: long/  tag 8: record Ping   | Book.seat changed from String to long
            """)
    void addedConstantHidesNoMisreading(String records, String change) {
        CodecLayout second = layout(records, "ECONOMY: constant/      FIRST: constant/      PREMIUM");

        assertThat(second.misreadingsOfData(FIRST, 1)).anyMatch(it -> it.contains(change));
    }

    private static CodecLayout orderWith(String component) {
        return CodecLayout.parse("value: record Order\n  id: long\n  " + component);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            admin since 3: boolean   | true
            banned since 2: String   | true
            blocked since 2: boolean | false
            banned since 3: boolean  | false
            ''                       | false
            """)
    void addedComponentOfACommandIsComparedOnlyOnceItsVersionIsActive(String successor, boolean misread) {
        CodecLayout before = orderWith("banned since 2: boolean");
        CodecLayout now = orderWith(successor);

        assertThat(now.misreadingsOfData(before, 1)).isEmpty();
        assertThat(now.conflictsWith(before, 1)).isEmpty();
        assertThat(now.misreadingsOfData(before, 2)).hasSize(misread ? 1 : 0);
        assertThat(now.conflictsWith(before, 2)).hasSize(misread ? 1 : 0);
        assertThat(before.conflictsWith(now, 2)).hasSize(misread ? 1 : 0);
    }

    @Test
    void fileHasTheAnnouncedLayoutFirstAndTheOtherInComments() {
        var file = new LayoutFile(orderWith(""), 1, orderWith("note since 2: String"));

        assertThat(file.toText()).isEqualTo("""
                value: record Order
                  id: long
                  note since 2: String
                # active 1
                #> value: record Order
                #>   id: long
                """);
        assertThat(LayoutFile.parse(file.toText())).isEqualTo(file);
        assertThat(LayoutFile.parse(file.withActive(2).toText())).isEqualTo(new LayoutFile(orderWith(""), 2, null));
    }
}
