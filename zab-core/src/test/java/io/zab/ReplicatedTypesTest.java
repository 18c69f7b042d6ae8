package io.zab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.math.BigDecimal;
import java.time.DayOfWeek;
import java.time.Instant;
import java.util.Collections;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** The records that {@link Replicated#of} refuses, and the correct ones nearest to them. */
class ReplicatedTypesTest {
    record Slot(Instant start, String room) {}

    record Task(int priority) implements Comparable<Task> {
        @Override
        public int compareTo(Task other) {
            return Integer.compare(other.priority, priority);
        }
    }

    record Grown(int number, @Since(3) String room) {}

    record Accepted(
            Map<Task, List<String>> comparableKey,
            Set<DayOfWeek> enumKey,
            Map<Grown, Optional<byte[]>> grownKey,
            SortedMap<Slot, Task> recordKey,
            NavigableMap<BigDecimal, DayOfWeek> decimalKey,
            SortedSet<UUID> ids,
            @Since(2) NavigableSet<String> added) {}

    @Test
    void versionIsTheHighestInTheRecordsTypes() {
        assertThat(Replicated.of(1, "all", Accepted.class).mount().version()).isEqualTo(3);
    }

    record Refused(
            long next,
            List<String> log,
            String owner,
            TreeMap<String, String> concrete,
            Map<String, Date> dates,
            SortedSet<DayOfWeek> days,
            NavigableMap<Task, String> tasks,
            SortedSet<Grown> grown,
            SortedSet<List<String>> paths) {}

    @Test
    void oneMessageNamesEachUnsupportedComponentAndItsReplacement() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Replicated.of(1, "all", Refused.class))
                .satisfies(refusal -> assertThat(refusal.getMessage().lines().skip(1))
                        .satisfiesExactly(
                                line -> assertThat(line).contains("Refused.next", "map of counters"),
                                line -> assertThat(line).contains("Refused.log", "NavigableMap<Long, E>"),
                                line -> assertThat(line).contains("Refused.owner", "under a fixed key"),
                                line -> assertThat(line).contains("Refused.concrete", "Declare it as a NavigableMap"),
                                line -> assertThat(line).contains("The value of Refused.dates", "java.util.Date"),
                                line -> assertThat(line).contains("Refused.days", "enum", "declare it as a Set"),
                                line -> assertThat(line).contains("Refused.tasks", "compareTo", "declare it as a Map"),
                                line -> assertThat(line).contains("Refused.grown", "Grown.room"),
                                line -> assertThat(line).contains("Refused.paths", "no natural order")));
    }

    record Misordered(@Since(2) Set<String> added, Set<String> original) {}

    @Test
    void refusesAnAddedMapBeforeAnOlderOne() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Replicated.of(1, "all", Misordered.class))
                .withMessageContaining("Append new components at the end");
    }

    record Copying(Map<String, String> kept, Map<String, String> copied) {
        Copying {
            copied = new HashMap<>(copied);
        }
    }

    record Seeding(Map<String, String> names) {
        Seeding {
            names.put("admin", "root");
        }
    }

    record Guarded(Map<String, String> names) {
        Guarded {
            Objects.requireNonNull(names);
        }

        @Override
        public Map<String, String> names() {
            return Collections.unmodifiableMap(names);
        }
    }

    @Test
    void refusesAConstructorThatCopiesOrChangesAMap() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Replicated.of(1, "all", Copying.class))
                .withMessageContaining("copies or replaces copied,");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Replicated.of(1, "all", Seeding.class))
                .withMessageContaining("must change no map");
    }

    @Test
    void acceptsACheckingConstructorAndAReadOnlyAccessor() {
        assertThat(Replicated.of(1, "all", Guarded.class).type()).isEqualTo(Guarded.class);
    }

    @Test
    void refusesAnIdOfZabsOwnMounts() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Replicated.of(256, "all", Guarded.class))
                .withMessageContaining("1 to 255");
    }

    @Test
    void updateWithoutANodeSaysHowToStartOne() {
        assertThatIllegalStateException()
                .isThrownBy(() -> Replicated.of(1, "all", Guarded.class).execute(_ -> {}))
                .withMessageContaining("ZabNodeBuilder.mount");
    }

    @Test
    void watchRefusesAMapThatIsNotTheRecords() {
        Replicated<Accepted> all = Replicated.of(1, "all", Accepted.class);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> all.watch(state -> Map.copyOf(state.comparableKey()), (_, _) -> {}))
                .withMessageContaining("one of the record's maps");
    }
}
