package io.zab.compatibility;

import io.zab.Tag;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * A replicated record with every kind of component, and with every supported type as a key and as a value.
 *
 * <p>This class is also compiled against the baseline release. Its types and {@link #entries} are stored in the fixtures and
 * must not change.
 */
@SuppressWarnings("ArrayRecordComponent")
record RecordTypes(
        NavigableMap<Long, Long> longs,
        NavigableMap<Integer, Integer> ints,
        NavigableMap<Short, Short> shorts,
        NavigableMap<Byte, Byte> bytes,
        NavigableMap<Double, Double> doubles,
        NavigableMap<Float, Float> floats,
        NavigableMap<Character, Character> characters,
        NavigableMap<Boolean, Boolean> booleans,
        NavigableMap<String, String> strings,
        NavigableMap<UUID, UUID> ids,
        NavigableMap<BigDecimal, BigDecimal> decimals,
        NavigableMap<BigInteger, BigInteger> bigIntegers,
        SortedMap<Duration, Duration> durations,
        SortedMap<Instant, Instant> instants,
        SortedMap<LocalDate, LocalDate> dates,
        SortedMap<LocalTime, LocalTime> times,
        SortedMap<LocalDateTime, LocalDateTime> dateTimes,
        SortedMap<Year, Year> years,
        SortedMap<YearMonth, YearMonth> months,
        SortedMap<MonthDay, MonthDay> days,
        SortedMap<ZoneOffset, ZoneOffset> offsets,
        SortedMap<OffsetTime, OffsetTime> offsetTimes,
        SortedMap<OffsetDateTime, OffsetDateTime> offsetDateTimes,
        SortedMap<ZonedDateTime, ZonedDateTime> zonedDateTimes,
        Map<BigDecimal, BigDecimal> unsortedScales,
        Map<Period, Period> periods,
        Map<ZoneId, ZoneId> zones,
        Map<Color, Color> colors,
        Map<byte[], byte[]> arrays,
        Map<Optional<String>, Optional<String>> optionals,
        Map<List<Integer>, List<Integer>> lists,
        Map<Set<String>, Set<String>> sets,
        Map<Map<String, Long>, Map<String, Long>> maps,
        Map<Primitives, Primitives> records,
        Map<Shape, Shape> shapes,
        Map<String, Bag> bags,
        Map<String, String> unused,
        Set<String> tags,
        SortedSet<BigDecimal> sortedScales,
        NavigableSet<Bid> bids) {

    enum Color {
        RED,
        GREEN,
        BLUE
    }

    record Primitives(long l, int i, short s, byte b, double d, float f, char c, boolean flag) {}

    sealed interface Shape {}

    @Tag(1)
    record Dot() implements Shape {}

    @Tag(300)
    record Circle(int radius, Color color) implements Shape {}

    record Bidder(String name, int rank) {}

    record Bid(BigDecimal price, Instant time, Bidder bidder) {}

    /** Has a collection in each order that a value can store. */
    record Bag(
            Set<String> inserted,
            Set<String> sorted,
            Set<String> descending,
            Set<Color> colors,
            Map<String, Integer> insertedCounts,
            Map<String, Integer> sortedCounts,
            Map<String, Integer> descendingCounts,
            Map<Color, Integer> colorCounts,
            List<Map<String, List<Optional<Shape>>>> nested,
            byte[] blob) {
        Bag {
            Set<String> set = new TreeSet<>(Comparator.reverseOrder());
            set.addAll(descending);
            descending = set;
            Map<String, Integer> map = new TreeMap<>(Comparator.reverseOrder());
            map.putAll(descendingCounts);
            descendingCounts = map;
        }
    }

    /** Returns the fixtures' entries in plain collections. */
    static RecordTypes entries() {
        return new RecordTypes(
                sorted(Long.MIN_VALUE, -1L, 0L, 256L, Long.MAX_VALUE),
                sorted(Integer.MIN_VALUE, -1, 0, 256, Integer.MAX_VALUE),
                sorted(Short.MIN_VALUE, (short) -1, (short) 0, Short.MAX_VALUE),
                sorted(Byte.MIN_VALUE, (byte) -1, (byte) 0, Byte.MAX_VALUE),
                parsed(Double::valueOf, "-Infinity -2.5 -0.0 0.0 4.9E-324 1e300 Infinity NaN"),
                parsed(Float::valueOf, "-Infinity -2.5 -0.0 0.0 1.4E-45 1e30 Infinity NaN"),
                sorted('\0', 'a', '\u00e9', '\ud83d', '\uffff'),
                sorted(false, true),
                sorted("", "\0", "a", "a b", "ab", "~", "\u007f", "\u3ffe", "\u3fff", "\ud83d\ude00", "\uffff"),
                sorted(new UUID(-1, 5), new UUID(0, -1), new UUID(0, 0), new UUID(Long.MAX_VALUE, 1)),
                parsed(BigDecimal::new, "-1E+30 -10.50 -10.05 -0.001 0.00 1E-20 10.50 100 12345678901234567890.1"),
                parsed(BigInteger::new, "-100000000000000000000 -129 0 10 128 100000000000000000001"),
                parsed(Duration::parse, "-PT1H -PT0.000000001S PT0S P400DT0.5S"),
                sorted(Instant.MIN, Instant.ofEpochSecond(-1, 1), Instant.ofEpochSecond(1L << 31, 7), Instant.MAX),
                parsed(LocalDate::parse, "-0044-03-15 1969-12-31 1970-01-01 2024-02-29"),
                parsed(LocalTime::parse, "00:00 12:30:15 23:59:59.999999999"),
                parsed(LocalDateTime::parse, "1969-12-31T23:59:59.5 2024-02-29T00:00 2024-02-29T12:00"),
                sorted(Year.of(-44), Year.of(0), Year.of(2027)),
                parsed(YearMonth::parse, "-0044-03 2026-12 2027-01"),
                parsed(MonthDay::parse, "--01-31 --02-29 --12-01"),
                parsed(ZoneOffset::of, "-18:00 Z +05:45 +18:00"),
                parsed(OffsetTime::parse, "00:30+02:00 11:00Z 12:00+01:00 23:30-05:00"),
                parsed(OffsetDateTime::parse, "1960-01-01T00:00-05:00 2024-06-01T11:00Z 2024-06-01T12:00+01:00"),
                // The first two lie in the hour that the end of summer time repeats.
                parsed(
                        ZonedDateTime::parse,
                        "2020-10-25T02:30+02:00[Europe/Berlin] 2020-10-25T02:30+01:00[Europe/Berlin]"
                                + " 2020-10-25T02:30+01:00[Europe/Paris] 1969-07-20T20:17:40Z"),
                unsorted(new BigDecimal("1.0"), new BigDecimal("1.00"), new BigDecimal("0"), new BigDecimal("0.0")),
                unsorted(Period.ZERO, Period.of(1, -2, 3)),
                unsorted(ZoneId.of("Asia/Kathmandu"), ZoneId.of("UTC"), ZoneId.of("-03:00")),
                unsorted(Color.values()),
                unsorted(new byte[0], new byte[] {0}, new byte[] {-1, 0, 1}),
                unsorted(Optional.empty(), Optional.of(""), Optional.of("some")),
                unsorted(List.of(), List.of(2, -1, 2), List.of(2)),
                unsorted(Set.of(), Set.of("one"), new TreeSet<>(Set.of("a", "b"))),
                unsorted(Map.of(), Map.of("one", -1L), new TreeMap<>(Map.of("a", 2L, "b", 1L))),
                unsorted(
                        new Primitives(0, 0, (short) 0, (byte) 0, 0, 0, '\0', false),
                        new Primitives(-1, -2, (short) -3, (byte) -4, -5.5, -6.5f, '\u20ac', true)),
                unsorted(new Dot(), new Circle(-1, Color.BLUE), new Circle(2, Color.RED)),
                Map.of("empty", bag(List.of(), List.of()), "full", bag(List.of("m", "z", "a"), List.of(2, 0))),
                Map.of(),
                Set.of("", "new", "\ud83d only half of a pair"),
                ordered(
                        Comparator.<BigDecimal>naturalOrder().thenComparing(BigDecimal::scale),
                        new BigDecimal("10.5"),
                        new BigDecimal("10.50"),
                        new BigDecimal("9.999")),
                ordered(
                        Comparator.comparing(Bid::price)
                                .thenComparing(Bid::time)
                                .thenComparing(bid -> bid.bidder().name())
                                .thenComparing(bid -> bid.bidder().rank()),
                        bid("9.90", 5, "cy", 1),
                        bid("10.00", -5, "bo", 1),
                        bid("10.00", 5, "an", 1),
                        bid("10.00", 5, "ann", -1),
                        bid("10.00", 5, "ann", 1)));
    }

    private static Bid bid(String price, long second, String name, int rank) {
        return new Bid(new BigDecimal(price), Instant.ofEpochSecond(second), new Bidder(name, rank));
    }

    private static Bag bag(List<String> words, List<Integer> ordinals) {
        Map<String, Integer> counts = new LinkedHashMap<>();
        words.forEach(word -> counts.put(word, counts.size()));
        Set<Color> colors = EnumSet.noneOf(Color.class);
        Map<Color, Integer> colorCounts = new EnumMap<>(Color.class);
        for (int ordinal : ordinals) {
            colors.add(Color.values()[ordinal]);
            colorCounts.put(Color.values()[ordinal], ordinal);
        }
        return new Bag(
                new LinkedHashSet<>(words),
                new TreeSet<>(words),
                Set.copyOf(words),
                colors,
                counts,
                new TreeMap<>(counts),
                counts,
                colorCounts,
                words.stream()
                        .map(word -> Map.of(word, List.of(Optional.<Shape>of(new Dot()), Optional.<Shape>empty())))
                        .toList(),
                new byte[words.size()]);
    }

    /** Maps each sample to the next one, so that each is both a key and a value. */
    @SafeVarargs
    private static <T> Map<T, T> unsorted(T... samples) {
        Map<T, T> map = new LinkedHashMap<>();
        for (int index = 0; index < samples.length; index++) {
            map.put(samples[index], samples[(index + 1) % samples.length]);
        }
        return map;
    }

    @SafeVarargs
    @SuppressWarnings("varargs")
    private static <T> NavigableMap<T, T> sorted(T... samples) {
        return new TreeMap<>(unsorted(samples));
    }

    @SuppressWarnings("unchecked") // The array does not leave this class.
    private static <T> NavigableMap<T, T> parsed(Function<String, T> parser, String samples) {
        return sorted((T[]) Stream.of(samples.split(" ")).map(parser).toArray());
    }

    @SafeVarargs
    private static <T> NavigableSet<T> ordered(Comparator<T> order, T... elements) {
        NavigableSet<T> set = new TreeSet<>(order);
        for (T element : elements) {
            set.add(element);
        }
        return set;
    }
}
