package io.zab.runtime.mount;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.codec.CodecLayout;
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

        assertThat(LayoutFiles.misreadings(FIRST, second)).isEmpty();
        assertThat(LayoutFiles.misreadings(second, FIRST)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Ping/    seat: String/  tag 8: record Book | Ping took tag 1
            Ping/    seat: String                      | Ping took tag 1
            Book/    seat: long/  tag 8: record Ping   | Book.seat changed from String to long
            """)
    void addedConstantHidesNoMisreading(String records, String change) {
        CodecLayout second = layout(records, "ECONOMY: constant/      FIRST: constant/      PREMIUM");

        assertThat(LayoutFiles.misreadings(FIRST, second)).anyMatch(it -> it.contains(change));
    }
}
