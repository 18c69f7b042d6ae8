package io.zab.runtime.record;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.record.state.Key;
import io.zab.record.state.Part;
import io.zab.record.state.Patch;
import io.zab.record.state.RecordState;
import io.zab.record.state.Span;
import io.zab.record.state.Step;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ChangeIndexTest {
    private final SplittableRandom random = new SplittableRandom(1);

    private Key key() {
        byte[] bytes = new byte[random.nextInt(5)];
        for (int at = 0; at < bytes.length; at++) {
            bytes[at] = (byte) random.nextInt(-1, 3);
        }
        return new Key(bytes);
    }

    private Span span() {
        return switch (random.nextInt(6)) {
            case 0 -> new Span(key(), null);
            case 1 -> new Span(key(), key());
            case 2 -> Span.withPrefix(key().bytes());
            default -> Span.of(key());
        };
    }

    @Test
    void findsExactlyTheReadersWhoseRangeHasAChangedKey() {
        ChangeIndex<Integer> index = new ChangeIndex<>();
        Map<Integer, Span> readers = new HashMap<>();
        RecordState before = RecordState.EMPTY;
        for (int step = 0; step < 3000; step++) {
            int reader = random.nextInt(30);
            index.remove(reader);
            readers.remove(reader);
            if (random.nextBoolean()) {
                readers.put(reader, span());
                index.add(reader, List.of(new ChangeIndex.Target(0, readers.get(reader))));
            }
            List<Key> keys = Stream.generate(this::key)
                    .limit(1 << random.nextInt(6))
                    .distinct()
                    .toList();
            List<Step> writes = keys.stream()
                    .map(key -> new Step(key, Step.Seen.NOTHING, true, new byte[0]))
                    .toList();
            RecordState after = before.apply(new Patch(step, false, 0, 0, List.of(Part.ofKeys(0, writes))), 1, 0)
                    .state();

            assertThat(index.affectedBy(before, after))
                    .containsExactlyInAnyOrderElementsOf(readers.keySet().stream()
                            .filter(each -> keys.stream().anyMatch(readers.get(each)::contains))
                            .toList());
            before = after;
        }
        readers.keySet().forEach(index::remove);
        assertThat(index.isEmpty()).isTrue();
    }
}
