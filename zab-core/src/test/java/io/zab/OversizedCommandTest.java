package io.zab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.transport.InMemoryNetwork;
import java.io.ByteArrayOutputStream;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.AbstractList;
import java.util.AbstractSet;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.zip.DeflaterOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Encoding stops soon after the payload limit, so that a huge command cannot exhaust the heap. */
@Timeout(60)
class OversizedCommandTest {
    private static final int LIMIT = 100_000;
    private static final int ROW_CHARS = 1_000;
    private static final int ROWS = 5_000;

    record Listed(List<String> rows) {}

    record Unique(Set<String> rows) {}

    record Grown(int id, @Since(2) List<String> rows) {}

    record Key(int id, @Since(2) String note) {}

    record Keys(Set<Key> keys) {}

    private int visited;

    private final List<String> rows = new AbstractList<>() {
        @Override
        public int size() {
            return ROWS;
        }

        @Override
        public String get(int index) {
            visited++;
            return index + "x".repeat(ROW_CHARS);
        }
    };

    private static final class Rows implements Codec<List<String>> {
        @Override
        public void write(List<String> value, DataOutput out) throws IOException {
            for (String row : value) {
                out.writeUTF(row);
            }
        }

        @Override
        public List<String> read(DataInput in) throws IOException {
            return List.of(in.readUTF());
        }
    }

    @Test
    void recordCodecStopsAtTheLimit() {
        assertStopsEarly(Codec.records(Listed.class), new Listed(rows));
        assertStopsEarly(Codec.records(Grown.class), new Grown(1, rows));
        assertStopsEarly(Codec.checked(Codec.records(Listed.class)), new Listed(rows));
    }

    @Test
    void sortingOfKeysStopsAtTheLimit() {
        assertStopsEarly(Codec.records(Unique.class), new Unique(new AbstractSet<>() {
            @Override
            public int size() {
                return ROWS;
            }

            @Override
            public Iterator<String> iterator() {
                return rows.iterator();
            }
        }));
    }

    @Test
    void applicationsCodecStopsAtTheLimit() {
        assertStopsEarly(new Rows(), rows);
    }

    @Test
    void commandOfExactlyTheLimitIsApplied() throws IOException {
        assertThat(propose(Codec.bytes(), new byte[LIMIT - Integer.BYTES])).isCompletedWithValue(true);

        Codec<Keys> codec = Codec.records(Keys.class);
        Set<Key> keys = new HashSet<>();
        for (int id = 0; id < 5_000; id++) {
            keys.add(new Key(id, "n"));
        }
        int exact = codec.encode(new Keys(keys)).length;
        assertThat(propose(codec, new Keys(keys), exact)).isCompletedWithValue(true);
    }

    @Test
    void limitAppliesToWhatACompressingCodecReturns() {
        Codec<Listed> compressing = Codec.of(
                value -> {
                    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
                    try (var out = new DeflaterOutputStream(bytes)) {
                        out.write(Codec.records(Listed.class).encode(value));
                    }
                    return bytes.toByteArray();
                },
                _ -> new Listed(List.of()));

        assertThat(propose(compressing, new Listed(rows))).isCompletedWithValue(true);
    }

    private <C> void assertStopsEarly(Codec<C> codec, C command) {
        visited = 0;
        assertThatThrownBy(propose(codec, command)::join)
                .cause()
                .isInstanceOf(PayloadTooLargeException.class)
                .hasMessageContainingAll(LIMIT + " bytes", "payloadBytesMax");
        assertThat(visited).isLessThan(2 * LIMIT / ROW_CHARS);
    }

    private static <C> CompletableFuture<Boolean> propose(Codec<C> codec, C command) {
        return propose(codec, command, LIMIT);
    }

    /** Returns the completed future. */
    private static <C> CompletableFuture<Boolean> propose(Codec<C> codec, C command, int limit) {
        var mount = Mount.of(
                1, "rows", command instanceof Grown || command instanceof Keys ? 2 : 1, codec, new Ignoring<C>());
        try (var _ = ZabNode.builder()
                .id(1)
                .peers("1=a:1")
                .storage(Storage.inMemory())
                .transport(new InMemoryNetwork().transport(1))
                .payloadBytesMax(limit)
                .mount(mount)
                .start()) {
            CompletableFuture<Boolean> outcome = mount.propose(command);
            outcome.handle((_, _) -> true).join();
            return outcome;
        }
    }
}
