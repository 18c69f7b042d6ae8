package io.zab.message;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Zxid;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SyncPlanTest {
    private static HistoryRange range(String text) {
        String[] parts = text.trim().split(" *\\| *");
        return new HistoryRange(Zxid.parse(parts[0]), Ends.parse(parts[1]));
    }

    /**
     * Columns: the sender's base and ends, the receiver's base and ends, its known commits, the epoch, the plan, a
     * label.
     */
    @ParameterizedTest(name = "{5}: {0} to {1}")
    @CsvSource({
        // 1: nothing is missing
        "0:0 | 0:0 1:5 2:0, 0:0 | 0:0 1:5 2:0, 1:5, 2, DIFF 2:0, row 1",
        // 2: a prefix
        "0:0 | 0:0 1:5 2:0, 0:0 | 0:0 1:5, 1:5, 2, DIFF 1:5, row 2",
        "0:0 | 0:0 1:5 2:0, 0:0 | 0:0 1:2, 1:2, 2, DIFF 1:2, row 2 within an epoch",
        "1:3 | 1:5 2:0, 0:0 | 0:0 1:3, 0:0, 2, DIFF 1:3, row 2 exactly at the base",
        // 3: only a truncation, as in an adoption
        "0:0 | 0:0 1:5, 0:0 | 0:0 1:8, 1:5, 2, TRUNC 1:5, row 3",
        // 4: a truncation exactly where the histories diverge, then records
        "0:0 | 0:0 1:5 2:2, 0:0 | 0:0 1:8, 1:5, 2, TRUNC 1:5, row 4 with an uncommitted tail",
        "0:0 | 0:0 1:9 3:1, 0:0 | 0:0 1:9 2:0, 1:9, 3, TRUNC 1:9, row 4 with an orphan epoch",
        "0:0 | 0:0 2:1, 0:0 | 0:0 1:4, 0:0, 2, TRUNC 0:0, row 4 to the very beginning",
        // 5: the common position is no longer readable
        "4:8 | 4:9 5:0, 0:0 | 0:0 1:5, 1:5, 5, SNAP, row 5 not found",
        "4:8 | 4:9 5:0, 0:0 | 0:0 1:5 4:3, 4:3, 5, SNAP, row 5 before the base",
        // 7: an empty log
        "0:0 | 0:0 1:5 2:0, 0:0 | 0:0, 0:0, 2, DIFF 0:0, row 7 as row 2",
        "1:2 | 1:5 2:0, 0:0 | 0:0, 0:0, 2, SNAP, row 7 as row 5",
        // 8: the receiver knows of a commit that the sender lacks
        "0:0 | 0:0 1:5 2:0, 0:0 | 0:0 1:8, 1:6, 2, IMPOSSIBLE, row 8 after the common position",
        "0:0 | 0:0 1:5 2:0, 2:1 | 2:1, 2:1, 2, IMPOSSIBLE, row 8 after the end",
        "0:0 | 0:0 1:5 2:3, 0:0 | 0:0 1:5, 2:2, 3, DIFF 1:5, not row 8: the sender holds the reported commit",
        "0:0 | 0:0 1:5 2:3, 0:0 | 0:0 1:5, 2:4, 3, IMPOSSIBLE, row 8 for a reported commit",
        "0:0 | 0:0 1:5 2:3, 0:0 | 0:0 1:7, 1:6 2:2, 3, IMPOSSIBLE, row 8 for its own older commit",
        "2:3 | 2:3, 0:0 | 0:0 1:5, 2:2, 3, SNAP, the snapshot covers the reported commit",
        "0:0 | 0:0 1:5 3:4, 2:7 | 1:5 2:7, 3:2, 3, IMPOSSIBLE, row 8 for its base despite a later reported commit",
        // 9: the receiver is in a later epoch
        "0:0 | 0:0 1:5 2:0, 0:0 | 0:0 1:5 3:0, 1:5, 2, IMPOSSIBLE, row 9",
        // 11: a shared epoch was started twice, so zxids cannot be compared
        "0:0 | 0:0 1:5#7 2:0#8, 0:0 | 0:0 1:5#7, 1:5, 2, DIFF 1:5, row 11 with the same leadership id",
        "0:0 | 0:0 1:5#7 2:0#8, 0:0 | 0:0 1:5#9, 0:0, 2, IMPOSSIBLE, row 11 though the ends are the same",
        "0:0 | 0:0 1:5#7 2:0#8, 0:0 | 0:0 1:5#7 2:4#9, 1:5, 2, IMPOSSIBLE, row 11 though it could be truncated",
    })
    void choosesPlanAccordingToProtocolTable(
            String sender, String receiver, String knownCommits, long epoch, String expected, String row) {
        List<Place> known = Stream.of(knownCommits.split(" ")).map(Ends::place).toList();
        SyncPlan plan = SyncPlan.between(range(sender), range(receiver), known, epoch);
        String text = plan instanceof SyncPlan.Diff diff
                ? "DIFF " + diff.after()
                : plan instanceof SyncPlan.Trunc trunc
                        ? "TRUNC " + trunc.to()
                        : plan instanceof SyncPlan.Snap ? "SNAP" : "IMPOSSIBLE";
        assertThat(text).as(row).isEqualTo(expected);
    }
}
