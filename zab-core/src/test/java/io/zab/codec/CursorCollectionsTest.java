package io.zab.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.zab.Codec;
import io.zab.Since;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Sets and maps that can be iterated only once are written with all their entries, or not at all. */
class CursorCollectionsTest {
    private static final int ROWS = 300;
    private static final int SMALL_BUFFER = 1_000;
    private static final int LARGE_BUFFER = 1 << 20;

    record Row(int id, @Since(2) String note) {}

    record Table(Map<Integer, Row> rows) {}

    record Keys(Set<Row> rows) {}

    record Grown(int id, @Since(2) Set<Row> rows) {}

    record Padded(Set<Row> rows, String padding) {}

    private final ByteArrayOutputStream written = new ByteArrayOutputStream();

    @ParameterizedTest
    @CsvSource({"'', 300", "filled, 300", "'', 0", "filled, 7", "filled, 5000"})
    void valueThatNeedsASecondPassFails(String note, int size) {
        assertFails(Table.class, new Table(map(size, once(entries(note)))));
        assertFails(Keys.class, new Keys(set(size, once(rows(note)))));
        assertFails(Grown.class, new Grown(1, set(Math.max(1, size), once(rows(note)))));
        assertThat(written.size()).isZero();
    }

    @Test
    void smallCursorInALargeValueFails() {
        assertFails(Padded.class, new Padded(set(1, once(rows("").limit(1))), "p".repeat(5_000)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "filled"})
    void valueThatFitsTheBufferHasAllEntries(String note) throws IOException {
        assertThat(roundTrip(Table.class, new Table(map(ROWS, once(entries(note)))), LARGE_BUFFER)
                        .rows())
                .hasSize(ROWS);
        Stream<Row> stream = rows(note);
        assertThat(roundTrip(Keys.class, new Keys(set(ROWS, stream::iterator)), LARGE_BUFFER)
                        .rows())
                .hasSize(ROWS);
    }

    @Test
    void keysThatAreSortedInRunsNeedOnlyOnePass() throws IOException {
        assertThat(roundTrip(Keys.class, new Keys(set(ROWS, once(rows("n")))), 10_000)
                        .rows())
                .hasSize(ROWS);
    }

    @Test
    void viewThatOpensACursorForEachPassMayEstimateItsSize() throws IOException {
        Table table = new Table(map(7, () -> entries("filled").iterator()));
        assertThat(roundTrip(Table.class, table, SMALL_BUFFER).rows()).hasSize(ROWS);

        Padded empty = new Padded(set(7, List.of()), "p".repeat(5_000));
        assertThat(roundTrip(Padded.class, empty, SMALL_BUFFER).rows()).isEmpty();
    }

    @Test
    void checkedCodecWritesAllEntries() throws IOException {
        Codec<Table> codec = Codec.checked(Codec.records(Table.class));

        codec.write(new Table(map(ROWS, once(entries("")))), new DataOutputStream(written));

        assertThat(codec.decode(written.toByteArray()).rows()).hasSize(ROWS);
    }

    private <T> void assertFails(Class<T> type, T value) {
        assertThatIOException()
                .isThrownBy(() -> roundTrip(type, value, SMALL_BUFFER))
                .withMessageContaining("must be iterable repeatedly");
    }

    private <T> T roundTrip(Class<T> type, T value, int limit) throws IOException {
        var _ = ByteOutput.borrowBuffer(); // A spare buffer from an earlier value may exceed the limit.
        written.reset();
        var codec = (EvolvingCodec<T>) Codec.records(type);
        StreamedValue.write(codec.layout(), value, new DataOutputStream(written), limit);
        return codec.decode(written.toByteArray());
    }

    private static Stream<Row> rows(String note) {
        return IntStream.range(0, ROWS).mapToObj(id -> new Row(id, note));
    }

    private static Stream<Map.Entry<Integer, Row>> entries(String note) {
        return rows(note).map(row -> Map.entry(row.id(), row));
    }

    private static <T> Iterable<T> once(Stream<T> elements) {
        Iterator<T> cursor = elements.iterator();
        return () -> cursor;
    }

    private static <T> Set<T> set(int size, Iterable<T> elements) {
        return new AbstractSet<>() {
            @Override
            public int size() {
                return size;
            }

            @Override
            public Iterator<T> iterator() {
                return elements.iterator();
            }
        };
    }

    private static <K, V> Map<K, V> map(int size, Iterable<Map.Entry<K, V>> entries) {
        return new AbstractMap<>() {
            @Override
            public Set<Entry<K, V>> entrySet() {
                return set(size, entries);
            }
        };
    }
}
