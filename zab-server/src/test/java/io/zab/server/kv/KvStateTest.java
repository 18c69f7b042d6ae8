package io.zab.server.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Zxid;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class KvStateTest {
    @Test
    void matchesTreeMapAndLeavesOlderVersionsUnchanged() {
        Random random = new Random(1);
        TreeMap<String, KvEntry> model = new TreeMap<>();
        KvState state = KvState.EMPTY;
        List<KvState> versions = new ArrayList<>();
        List<List<KvEntry>> expected = new ArrayList<>();
        for (int i = 1; i <= 5_000; i++) {
            String key = "k" + random.nextInt(300);
            if (random.nextInt(3) == 0) {
                state = state.without(Zxid.NONE, key);
                model.remove(key);
            } else {
                KvEntry entry = new KvEntry(key, Zxid.of(1, i), new byte[0]);
                state = state.with(Zxid.NONE, entry);
                model.put(key, entry);
            }
            assertThat(state.get(key)).isSameAs(model.get(key));
            assertThat(state.entries()).isEqualTo(model.size());
            String next = model.higherKey(key);
            assertThat(state.after(key)).isSameAs(next == null ? null : model.get(next));
            if (i % 500 == 0) {
                versions.add(state);
                expected.add(List.copyOf(model.values()));
            }
        }
        for (int i = 0; i < versions.size(); i++) {
            assertThat(entries(versions.get(i))).isEqualTo(expected.get(i));
        }
    }

    @Test
    void holdsManyAscendingKeys() {
        KvState state = KvState.EMPTY;
        // Recursion this deep in a degenerate tree would overflow the stack of the apply thread.
        for (int i = 0; i < 200_000; i++) {
            state = state.with(
                    Zxid.NONE, new KvEntry(String.format("writer-01-%08d", i), Zxid.of(1, i + 1), new byte[0]));
        }
        assertThat(state.entries()).isEqualTo(200_000);
        assertThat(entries(state)).extracting(KvEntry::key).hasSize(200_000).isSorted();
    }

    @Test
    void holdsManyKeysWithCollidingHashCodes() {
        KvState state = KvState.EMPTY;
        for (int i = 0; i < 1 << 12; i++) {
            StringBuilder key = new StringBuilder();
            for (int bit = 11; bit >= 0; bit--) {
                key.append((i >>> bit & 1) == 0 ? "Aa" : "BB");
            }
            assertThat(key.toString().hashCode()).isEqualTo("Aa".repeat(12).hashCode());
            state = state.with(Zxid.NONE, new KvEntry(key.toString(), Zxid.of(1, i + 1), new byte[0]));
        }
        assertThat(entries(state)).extracting(KvEntry::key).hasSize(1 << 12).isSorted();
    }

    private static List<KvEntry> entries(KvState state) {
        List<KvEntry> entries = new ArrayList<>();
        state.forEach(entries::add);
        return entries;
    }
}
