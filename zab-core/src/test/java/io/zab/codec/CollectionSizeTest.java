package io.zab.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.zab.Codec;
import io.zab.Since;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.AbstractList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Collections that give another number of elements than their size. */
class CollectionSizeTest {
    record Row(String text, @Since(2) String note) {}

    record Table(List<Row> rows) {}

    record Plain(List<String> texts) {}

    record Grown(int id, @Since(2) List<String> texts) {}

    record Estimated(Set<String> set, Map<String, String> map) {}

    private final DataOutputStream out = new DataOutputStream(OutputStream.nullOutputStream());

    @ParameterizedTest
    @CsvSource({"3, 0, 0", "3, 2, 2", "3, 4, more", "0, 1, more", "-1, 0, 0"})
    void listWithAWrongSizeFails(int size, int elements, String given) {
        List<String> list = list(size, Collections.nCopies(elements, "a"));
        String message = "a list of size " + size + " gave " + given + " elements";

        assertFails(Codec.records(Plain.class), new Plain(list), message);
        assertFails(Codec.records(Grown.class), new Grown(1, list), message);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "filled"})
    void largeListOverACursorFails(String note) {
        assertLargeValueFails(Table.class, new Table(cursor(new Row("t".repeat(1_000), note))));
    }

    @Test
    void addedListOverACursorIsNotTakenAsEmpty() {
        assertLargeValueFails(Grown.class, new Grown(1, cursor("t".repeat(1_000))));
    }

    @Test
    void sizeOfASetOrMapMayBeAnEstimate() throws IOException {
        Set<String> set = new HashSet<>(Set.of("a", "b")) {
            @Override
            public int size() {
                return 1;
            }
        };
        Map<String, String> map = new HashMap<>(Map.of("a", "b")) {
            @Override
            public int size() {
                return 7;
            }
        };
        Codec<Estimated> codec = Codec.records(Estimated.class);

        assertThat(codec.decode(codec.encode(new Estimated(set, map))))
                .isEqualTo(new Estimated(Set.of("a", "b"), Map.of("a", "b")));
    }

    private <T> void assertFails(Codec<T> codec, T value, String message) {
        assertThatIOException().isThrownBy(() -> codec.encode(value)).withMessageContaining(message);
        assertThatIOException().isThrownBy(() -> codec.write(value, out)).withMessageContaining(message);
    }

    private <T> void assertLargeValueFails(Class<T> type, T value) {
        Codec<T> layout = ((EvolvingCodec<T>) Codec.records(type)).layout();
        assertThatIOException()
                .isThrownBy(() -> StreamedValue.write(layout, value, out, 1_000))
                .withMessageContaining("must be iterable repeatedly");
    }

    private static <T> List<T> cursor(T element) {
        Iterator<T> cursor = Collections.nCopies(2_000, element).iterator();
        return list(2_000, () -> cursor);
    }

    private static <T> List<T> list(int size, Iterable<T> elements) {
        return new AbstractList<>() {
            @Override
            public int size() {
                return size;
            }

            @Override
            public T get(int index) {
                throw new UnsupportedOperationException();
            }

            @Override
            public Iterator<T> iterator() {
                return elements.iterator();
            }
        };
    }
}
