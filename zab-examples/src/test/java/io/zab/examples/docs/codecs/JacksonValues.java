package io.zab.examples.docs.codecs;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Codec;
import java.io.IOException;
import java.math.BigDecimal;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Checks which values both of the manual's mappers keep, and the manual's list of those that they change. */
abstract class JacksonValues {
    record Times(OffsetDateTime offset, ZonedDateTime zoned, Instant instant, LocalDate day, Duration length) {}

    /** The zone's local time occurs twice on that day. */
    static final Times TIMES = new Times(
            OffsetDateTime.parse("2027-03-01T00:30+01:00"),
            ZonedDateTime.parse("2027-10-31T02:30+01:00[Europe/Paris]"),
            Instant.ofEpochSecond(1, 1),
            LocalDate.of(2027, 3, 1),
            Duration.ofNanos(-1));

    public record CustomerId(String value) {}

    public static class Limit {
        public Integer perDay = 100;
    }

    abstract <T> Codec<T> codecOf(Class<T> type);

    <T> T readBack(Class<T> type, T value) throws IOException {
        return codecOf(type).decode(codecOf(type).encode(value));
    }

    @Test
    void setsKeepTheirOrder() throws IOException {
        record Wishes(Set<String> seats, List<Set<DayOfWeek>> days) {}
        var days = new LinkedHashSet<>(List.of(DayOfWeek.SUNDAY, DayOfWeek.MONDAY, DayOfWeek.FRIDAY));

        Wishes read = readBack(Wishes.class, new Wishes(new LinkedHashSet<>(List.of("A3", "A2", "A1")), List.of(days)));

        assertThat(read.seats()).containsExactly("A3", "A2", "A1");
        assertThat(read.days().get(0)).containsExactlyElementsOf(days);
    }

    @Test
    void untypedNumbersKeepTheirDigitsButNotTheirType() throws IOException {
        record Attributes(Map<String, Object> values) {}
        var price = new BigDecimal("10.50");
        var sent = new Attributes(Map.of("price", price, "count", 5L, "rate", 0.1, "id", new CustomerId("ann")));

        assertThat(readBack(Attributes.class, sent).values())
                .isEqualTo(Map.of(
                        "price", price, "count", 5, "rate", new BigDecimal("0.1"), "id", Map.of("value", "ann")));
    }

    @Test
    void hashSetAndSortedSetLoseTheirOwnOrder() throws IOException {
        record Sets(HashSet<String> hashed, SortedSet<String> sorted) {}
        var reversed = new TreeSet<String>(Comparator.reverseOrder());
        reversed.addAll(List.of("a", "b"));

        Sets read = readBack(Sets.class, new Sets(new LinkedHashSet<>(reversed), reversed));

        assertThat(read.hashed()).isExactlyInstanceOf(HashSet.class);
        assertThat(read.sorted()).containsExactly("a", "b");
    }

    @Test
    void recordAsAKeyIsRebuiltFromItsText() throws IOException {
        record Balances(Map<CustomerId, Long> values) {}
        var ann = new CustomerId("ann");

        assertThat(readBack(Balances.class, new Balances(Map.of(ann, 5L))).values())
                .containsOnlyKeys(new CustomerId(ann.toString()));
    }

    @Test
    void nullBecomesTheInitialValueOfItsField() throws IOException {
        var unlimited = new Limit();
        unlimited.perDay = null;

        assertThat(readBack(Limit.class, unlimited).perDay).isEqualTo(100);
    }
}
