package io.zab.message;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Zxid;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HistoryRangeTest {
    @ParameterizedTest(name = "{0} {1}: {2} is lacking: {3}")
    @CsvSource({
        "0:0, 0:0 1:5, 0:0, false",
        "0:0, 0:0 1:5, 1:5, false",
        "0:0, 0:0 1:5, 1:6, true",
        // records in the snapshot are assumed to match
        "1:7, 1:9 2:3, 1:5, false",
        "1:7, 1:9 2:3, 1:7, false",
        "1:7, 1:9 2:3, 1:8, false",
        "1:7, 1:9 2:3, 1:10, true",
        "1:7, 1:9 2:3, 2:0, false",
        "1:7, 1:9 2:3, 2:4, true",
        "1:7, 1:9 2:3, 3:0, true",
        // only a snapshot
        "2:2, 2:2, 2:2, false",
        "2:2, 2:2, 2:3, true",
        // the same epoch from a different leader process, if both leadership ids are known
        "0:0, 0:0 1:9#7, 1:5#7, false",
        "0:0, 0:0 1:9#7, 1:5#8, true",
        "0:0, 0:0 1:9#7, 1:5, false",
        "0:0, 0:0 1:9, 1:5#8, false",
        "2:3, 1:9#7 2:5#8, 1:5#6, true",
        // before the base, but within the listed epochs
        "7:9, 5:9 7:12, 6:2, true",
        "7:9, 5:9 7:12, 5:12, true",
        "7:9, 5:9 7:12, 5:3, false",
        "7:9, 5:9 7:12, 4:3, false",
        // an epoch that this history does not know
        "1:9, 1:9 3:0, 2:0, true",
    })
    void lacksConflictingAndUncoveredPositions(String base, String ends, String committed, boolean lacking) {
        HistoryRange range = new HistoryRange(Zxid.parse(base), Ends.parse(ends));
        assertThat(range.lacks(Ends.place(committed))).isEqualTo(lacking);
    }
}
