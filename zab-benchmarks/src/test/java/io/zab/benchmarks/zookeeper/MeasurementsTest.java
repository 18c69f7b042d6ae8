package io.zab.benchmarks.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.benchmarks.load.Span;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class MeasurementsTest {
    private static final long EPOCH = 1L << 32;

    @Test
    void rejectsALostOrRepeatedWriteAndAStaleRead() {
        Versions node = new Versions("/a");
        node.onWrite(1);
        node.onRead(1);

        assertThatThrownBy(() -> node.onWrite(1)).hasMessage("/a has version 1 instead of 2");
        assertThatThrownBy(() -> node.onWrite(3)).hasMessage("/a has version 3 instead of 2");
        assertThatThrownBy(() -> node.onRead(0)).hasMessage("/a has version 0 instead of 1");
    }

    @Test
    void allowsOneExtraVersionForEachWriteThatLostItsConnection() {
        Versions node = new Versions("/a");
        node.onUncertainWrite();

        assertThatThrownBy(() -> node.onWrite(3)).hasMessage("/a has version 3 instead of 1 to 2");
        node.onWrite(2);
        assertThatThrownBy(() -> node.onWrite(4)).hasMessage("/a has version 4 instead of 3");
    }

    @Test
    void endsTheWritePauseOnlyWithAWriteOfALaterEpoch() {
        WritePause pause = new WritePause();
        pause.beforeKill(0, EPOCH + 1);
        pause.beforeKill(1_000, EPOCH + 2);
        pause.afterKill(1_002, EPOCH + 3);
        assertThat(pause.isOver()).isFalse();

        pause.afterKill(1_202, EPOCH + 4);
        pause.afterKill(1_205, 2 * EPOCH + 1);

        assertThat(pause.isOver()).isTrue();
        assertThat(pause.longestNanos()).isEqualTo(200);
    }

    @Test
    void countsOnlyWritesThatOverlapASnapshot() {
        List<Span> writes = List.of(
                new Span(0, 9_000), new Span(9_500, 10_500), new Span(19_000, 21_000), new Span(21_000, 90_000));

        assertThat(SnapshotWrites.figures("", writes, List.of(new Span(10_000, 20_000))))
                .extracting(Figure::value)
                .containsExactly(1.0, 2.0, 0.01);
        assertThatThrownBy(() -> SnapshotWrites.figures("", writes, List.of(new Span(95_000, 99_000))))
                .hasMessageContaining("No write was in flight");
    }

    @Test
    void ordersTheLargeTreeSoThatParentsComeFirst() {
        Set<String> created = new HashSet<>(Set.of("/large"));
        for (int index = 0; index < 2_500; index++) {
            String path = LargeTree.path(index);
            assertThat(created.contains(path.substring(0, path.lastIndexOf('/'))))
                    .as(path)
                    .isTrue();
            assertThat(created.add(path)).as(path).isTrue();
        }
    }

    @Test
    void acceptsOnlyADataChangeOfTheWatchedNode() {
        RawSession.checkDataChange(event(-1, 3), "/a");

        assertThatThrownBy(() -> RawSession.checkDataChange(event(-1, 3), "/b")).hasMessageContaining("for /a");
        assertThatThrownBy(() -> RawSession.checkDataChange(event(-1, 2), "/a")).hasMessageContaining("type 2");
        assertThatThrownBy(() -> RawSession.checkDataChange(event(7, 3), "/a")).hasMessageContaining("got xid 7");
    }

    private static ByteBuffer event(int xid, int type) {
        ByteBuffer frame = ByteBuffer.allocate(64).putInt(xid).putLong(1).putInt(0);
        return frame.putInt(type)
                .putInt(3)
                .putInt(2)
                .put("/a".getBytes(StandardCharsets.UTF_8))
                .flip();
    }
}
