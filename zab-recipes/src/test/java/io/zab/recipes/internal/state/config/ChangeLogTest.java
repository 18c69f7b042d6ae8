package io.zab.recipes.internal.state.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Codec;
import io.zab.Snapshot;
import io.zab.recipes.internal.format.config.ConfigView.KeyChange;
import io.zab.recipes.internal.format.config.ConfigView.Revision;
import io.zab.recipes.internal.format.config.Version;
import io.zab.recipes.internal.state.Table;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ChangeLogTest {
    private static final List<KeyChange> CHANGES = List.of(new KeyChange("k", Version.ABSENT, Version.deletion(1)));

    private record Row(List<KeyChange> changes, long charge) {}

    private final Table<Long, Row> rows = new Table<>(Codec.longs(), Codec.records(Row.class), (_, row) -> row.charge);
    private final Table<Long, Long> trimmed = new Table<>(Codec.longs(), Codec.longs(), (_, _) -> 0);
    private final ChangeLog log = new ChangeLog();
    private final Random random = new Random(1);
    private long zxid;

    @Test
    void snapshotHasTheBytesOfTwoTablesDespiteLaterChanges() throws IOException {
        for (int round = 0; round < 50; round++) {
            byte[] expected = bytes(rows.snapshot(), trimmed.snapshot());
            Snapshot snapshot = log.snapshot();
            addAndTrim();
            ChangeLog restored = new ChangeLog();
            restored.read(new DataInputStream(new ByteArrayInputStream(expected)))
                    .run();

            assertThat(bytes(snapshot)).isEqualTo(expected);
            assertThat(bytes(restored.snapshot())).isEqualTo(expected);
            assertThat(log.bytes()).isEqualTo(rows.bytes());
        }
    }

    @Test
    void viewFindsTheNeighboursOfAnyZxid() {
        for (int round = 0; round < 30; round++) {
            addAndTrim();
            for (long at = log.trimmedThrough(); at <= zxid + 1; at++) {
                var floor = rows.rows().floor(at);
                var later = rows.rows().from(at + 1).iterator();
                Revision after = log.view().after(at);

                assertThat(log.view().floor(at)).isEqualTo(floor == null ? 0 : floor.key());
                assertThat(after == null ? 0 : after.zxid())
                        .isEqualTo(later.hasNext() ? later.next().key() : 0);
            }
        }
    }

    private void addAndTrim() {
        for (int left = random.nextInt(150); left > 0; left--) {
            zxid += 1 + random.nextInt(2);
            log.add(Revision.of(zxid, CHANGES, left));
            rows.put(zxid, new Row(CHANGES, left));
        }
        for (int left = Math.min(rows.size(), random.nextInt(170)); left > 0; left--) {
            long oldest = rows.rows().first().key();
            rows.remove(oldest);
            trimmed.put(0L, oldest);
            assertThat(log.removeOldest().zxid()).isEqualTo(oldest);
        }
    }

    private static byte[] bytes(Snapshot... snapshots) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (Snapshot snapshot : snapshots) {
            snapshot.writeTo(new DataOutputStream(bytes));
        }
        return bytes.toByteArray();
    }
}
