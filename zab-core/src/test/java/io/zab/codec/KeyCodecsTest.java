package io.zab.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Since;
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
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import org.junit.jupiter.api.Test;

class KeyCodecsTest {
    private static final String UNITS = "\0\1a~\u007f\u0080\u00e9\u3ffe\u3fff\u4000\ud7ff\ud83d\ude00\ue000\uffff";

    private final Random random = new Random(1);

    /** Covers the bytes of all generated keys, which stored data depends on. */
    private final CRC32 checksum = new CRC32();

    @Test
    void numbersSortAsTheirValuesAndKeepTheirBytes() {
        assertNatural(Long.class, random::nextLong, Long.MIN_VALUE, -1L, 0L, Long.MAX_VALUE);
        assertNatural(Integer.class, random::nextInt, Integer.MIN_VALUE, -1, 0, Integer.MAX_VALUE);
        assertNatural(Short.class, () -> (short) random.nextInt());
        assertNatural(Byte.class, () -> (byte) random.nextInt());
        assertNatural(Character.class, () -> (char) random.nextInt());
        assertNatural(Boolean.class, random::nextBoolean);
        assertNatural(
                Double.class,
                () -> Double.longBitsToDouble(random.nextLong()),
                -0.0,
                0.0,
                Double.NaN,
                1 / 0.0,
                -1 / 0.0);
        assertNatural(Float.class, () -> Float.intBitsToFloat(random.nextInt()), -0.0f, 0.0f, Float.NaN, -1 / 0.0f);
        assertNatural(BigInteger.class, this::anyInteger, BigInteger.ZERO, BigInteger.TEN, BigInteger.TEN.negate());
        assertOrder(
                BigDecimal.class,
                Comparator.<BigDecimal>naturalOrder().thenComparing(BigDecimal::scale),
                () -> new BigDecimal(anyInteger(), random.nextInt(-3, 4)),
                Stream.of("0", "0.0", "1.0", "1.00", "-1.0", "-1.00", "-1.01", "1E+999999")
                        .map(BigDecimal::new)
                        .toList());
        assertNatural(UUID.class, () -> new UUID(random.nextInt(-2, 2), random.nextLong()));

        assertThat(checksum.getValue()).isEqualTo(232222347L);
    }

    @Test
    void timesSortAsTheirValuesAndKeepTheirBytes() {
        assertNatural(Instant.class, this::anyInstant, Instant.MIN, Instant.MAX);
        assertNatural(Duration.class, () -> Duration.ofNanos(random.nextLong(-3_000_000_000L, 3_000_000_000L)));
        assertNatural(LocalDate.class, () -> LocalDate.ofEpochDay(random.nextInt()), LocalDate.MIN, LocalDate.MAX);
        assertNatural(LocalTime.class, () -> anyMoment().toLocalTime(), LocalTime.MIN, LocalTime.MAX);
        assertNatural(LocalDateTime.class, () -> anyMoment().toLocalDateTime(), LocalDateTime.MIN, LocalDateTime.MAX);
        assertNatural(Year.class, () -> Year.of(random.nextInt(-300, 300)));
        assertNatural(YearMonth.class, () -> YearMonth.of(random.nextInt(-3, 3), random.nextInt(1, 13)));
        assertNatural(MonthDay.class, () -> MonthDay.of(random.nextInt(1, 13), random.nextInt(1, 29)));
        assertNatural(ZoneOffset.class, this::anyOffset);
        assertNatural(OffsetTime.class, () -> anyMoment().toOffsetTime(), OffsetTime.MIN, OffsetTime.MAX);
        assertNatural(OffsetDateTime.class, this::anyMoment, OffsetDateTime.MIN, OffsetDateTime.MAX);
        List<String> zones = List.of("Z", "UTC", "+01:00", "Europe/Paris", "Europe/Berlin", "America/Lima");
        assertOrder(
                ZonedDateTime.class,
                Comparator.naturalOrder(),
                () -> anyInstant().atZone(ZoneId.of(zones.get(random.nextInt(zones.size())))),
                List.of());

        assertThat(checksum.getValue()).isEqualTo(3051697582L);
    }

    record Rank(String name, int level) {}

    @Test
    void stringsAndRecordsSortAsTheirValuesAndKeepTheirBytes() {
        assertNatural(String.class, this::anyText, "");
        assertOrder(
                Rank.class,
                Comparator.comparing(Rank::name).thenComparing(Rank::level),
                () -> new Rank(anyText(), random.nextInt(-2, 2)),
                List.of());

        assertThat(checksum.getValue()).isEqualTo(3047829365L);
    }

    record Shelf(short number) {}

    record LaterShelf(short number, @Since(2) String room) {}

    @Test
    void keyKeepsItsBytesWhenItsRecordGainsAComponent() {
        // These two bytes begin the header of added components.
        byte[] before = codecOf(Shelf.class).encodeKey(new Shelf((short) 0x757a));
        MapCodec later = codecOf(LaterShelf.class);

        assertThat(HexFormat.of().formatHex(before)).isEqualTo("f57a");
        assertThat(later.encodeKey(new LaterShelf((short) 0x757a, ""))).isEqualTo(before);
        assertThat(later.decodeKey(before)).isEqualTo(new LaterShelf((short) 0x757a, ""));
        assertThat(later.decodeKey(later.encodeKey(new LaterShelf((short) 1, "attic"))))
                .isEqualTo(new LaterShelf((short) 1, "attic"));
    }

    private static MapCodec codecOf(Class<?> type) {
        return new MapCodec("keys", 1, true, type, null);
    }

    @SafeVarargs
    @SuppressWarnings("varargs")
    private <T extends Comparable<? super T>> void assertNatural(Class<T> type, Supplier<T> any, T... edges) {
        assertOrder(type, Comparator.naturalOrder(), any, List.of(edges));
    }

    private <T> void assertOrder(Class<T> type, Comparator<? super T> order, Supplier<T> any, List<T> edges) {
        MapCodec codec = codecOf(type);
        List<T> values = new ArrayList<>(edges);
        Stream.generate(any).limit(500).forEach(values::add);
        values.sort(order);
        for (int i = 0; i < values.size(); i++) {
            byte[] bytes = codec.encodeKey(values.get(i));
            checksum.update(bytes);
            assertThat(codec.decodeKey(bytes)).isEqualTo(values.get(i));
            if (i > 0) {
                assertThat(Integer.signum(Arrays.compareUnsigned(codec.encodeKey(values.get(i - 1)), bytes)))
                        .as("%s before %s", values.get(i - 1), values.get(i))
                        .isEqualTo(Integer.signum(order.compare(values.get(i - 1), values.get(i))));
            }
        }
    }

    private BigInteger anyInteger() {
        return BigInteger.valueOf(random.nextInt(-200, 200)).multiply(BigInteger.TEN.pow(random.nextInt(25)));
    }

    private Instant anyInstant() {
        return Instant.ofEpochSecond(random.nextInt(-20, 20) * 3600L, random.nextInt(2));
    }

    private ZoneOffset anyOffset() {
        return ZoneOffset.ofHours(random.nextInt(-18, 19));
    }

    private OffsetDateTime anyMoment() {
        return anyInstant().atOffset(anyOffset());
    }

    private String anyText() {
        StringBuilder text = new StringBuilder();
        for (int left = random.nextInt(4); left > 0; left--) {
            text.append(UNITS.charAt(random.nextInt(UNITS.length())));
        }
        return text.toString();
    }
}
