package io.zab.recipes.internal.format.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

class PrefixIndexTest {
    private final PrefixIndex<Integer> index = new PrefixIndex<>();
    private final Random random = new Random(1);

    private String anyText() {
        StringBuilder text = new StringBuilder();
        for (int left = random.nextInt(6); left > 0; left--) {
            text.append("a/\uffff".charAt(random.nextInt(3)));
        }
        return text.toString();
    }

    @Test
    void findsTheSamePrefixesAsAScan() {
        Set<String> prefixes = new HashSet<>();
        for (int step = 0; step < 5_000; step++) {
            String prefix = anyText();
            if (prefixes.add(prefix)) {
                index.add(prefix, 0);
            } else {
                prefixes.remove(prefix);
                index.remove(prefix, 0);
            }
            String key = anyText();
            Set<String> found = new HashSet<>();

            index.collectPrefixesOf(key, found);

            assertThat(found)
                    .containsExactlyInAnyOrderElementsOf(
                            prefixes.stream().filter(key::startsWith).toList());
        }
    }

    @Test
    void removingOneValueKeepsTheOthersOfItsPrefix() {
        index.add("a", 1);
        index.add("a", 2);

        index.remove("a", 1);

        assertThat(index.get("a")).containsExactly(2);
    }
}
