package io.zab.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Zxid;
import io.zab.message.BatchBuilder;
import io.zab.message.Ends;
import io.zab.message.RecordKind;
import io.zab.message.SnapshotHeader;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

class LogSummaryTest {
    private final LogSummary summary =
            new LogSummary(new SnapshotHeader(Zxid.of(3, 4), Ends.parse("1:9#7 2:5#6 3:4#8"), List.of(), List.of()));

    /** Otherwise a different history of the log's first epoch could be mistaken for this one (rule B10). */
    @Test
    void takesLeadershipOfEarlierEpochsFromSnapshot() {
        summary.startAt(Zxid.of(2, 5));
        assertThat(summary.ends()).isEqualTo(Ends.parse("1:9#7 2:5#6"));
        summary.add(new BatchBuilder(Zxid.of(2, 5), Zxid.of(3, 0), 0, 8)
                .add(RecordKind.EPOCH, ByteBuffer.allocate(0))
                .build());
        assertThat(summary.ends()).isEqualTo(Ends.parse("1:9#7 2:5#6 3:0#8"));
    }

    @Test
    void takesLeadershipFromSnapshotWhenLogStartsMidEpoch() {
        summary.startAt(Zxid.of(3, 2));
        assertThat(summary.ends()).isEqualTo(Ends.parse("1:9#7 2:5#6 3:2#8"));
    }
}
