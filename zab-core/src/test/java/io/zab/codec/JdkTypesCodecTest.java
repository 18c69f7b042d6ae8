package io.zab.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Codec;
import java.io.IOException;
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
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class JdkTypesCodecTest {
    record Values(
            UUID id,
            BigInteger big,
            BigDecimal price,
            Duration duration,
            Period period,
            Instant instant,
            LocalDate date,
            LocalTime time,
            LocalDateTime dateTime,
            Year year,
            YearMonth month,
            MonthDay day,
            ZoneOffset offset,
            ZoneId zone,
            OffsetTime offsetTime,
            OffsetDateTime offsetDateTime,
            ZonedDateTime zoned) {}

    record Containers(Optional<Short> optional, Set<Byte> set, Map<String, List<Byte>> map) {}

    private static final Codec<Values> VALUES = Codec.records(Values.class);
    private static final Codec<Containers> CONTAINERS = Codec.records(Containers.class);

    private static Values small() {
        LocalDateTime time = LocalDateTime.of(1970, 1, 2, 0, 0, 0, 2);
        ZoneOffset offset = ZoneOffset.ofTotalSeconds(3);
        return new Values(
                new UUID(1, 2),
                BigInteger.valueOf(-2),
                new BigDecimal("2.50"),
                Duration.ofSeconds(1, 2),
                Period.of(1, 2, 3),
                Instant.ofEpochSecond(1, 2),
                time.toLocalDate(),
                time.toLocalTime(),
                time,
                Year.of(1),
                YearMonth.of(1, 2),
                MonthDay.of(1, 2),
                offset,
                ZoneId.of("UTC"),
                time.toLocalTime().atOffset(offset),
                time.atOffset(offset),
                time.atZone(ZoneId.of("UTC")));
    }

    @Test
    void valuesHaveTheDocumentedBytes() throws IOException {
        byte[] bytes = hex("""
                0000000000000001 0000000000000002
                00000001 fe
                00000002 00fa 00000002
                0000000000000001 00000002
                00000001 00000002 00000003
                0000000000000001 00000002
                0000000000000001
                0000000000000002
                0000000000000001 0000000000000002
                00000001
                00000001 00000002
                00000001 00000002
                00000003
                0003 555443
                0000000000000002 00000003
                0000000000000001 0000000000000002 00000003
                0000000000000001 0000000000000002 00000000 0003 555443
                """);
        assertThat(VALUES.encode(small())).isEqualTo(bytes);
        assertThat(VALUES.decode(bytes)).isEqualTo(small());
    }

    @Test
    void extremeValuesAndARepeatedHourSurvive() throws IOException {
        ZoneId berlin = ZoneId.of("Europe/Berlin");
        Values values = new Values(
                new UUID(-1, Long.MIN_VALUE),
                BigInteger.TEN.pow(100).negate(),
                new BigDecimal("1E+400"),
                Duration.ofSeconds(Long.MIN_VALUE, 1),
                Period.of(-1, 14, 40),
                Instant.MAX,
                LocalDate.MIN,
                LocalTime.MAX,
                LocalDateTime.MAX,
                Year.of(Year.MIN_VALUE),
                YearMonth.of(Year.MAX_VALUE, 12),
                MonthDay.of(2, 29),
                ZoneOffset.MIN,
                ZoneOffset.MAX,
                OffsetTime.MAX,
                OffsetDateTime.MIN,
                LocalDateTime.of(2025, 10, 26, 2, 30).atZone(berlin).withLaterOffsetAtOverlap());

        assertThat(VALUES.decode(VALUES.encode(values))).isEqualTo(values);
    }

    @Test
    void corruptValuesFailOnlyWithAnIoException() throws IOException {
        byte[] valid = VALUES.encode(small());
        int rejected = 0;
        for (int at = 0; at < valid.length; at++) {
            for (int value : new int[] {0, 0x7f, 0x80}) {
                byte[] bytes = valid.clone();
                bytes[at] = (byte) value;
                try {
                    VALUES.decode(bytes);
                } catch (IOException _) {
                    rejected++;
                }
            }
        }
        assertThat(rejected).isPositive();
    }

    @Test
    void setsAndMapsAreStoredAndIterateInTheOrderOfTheirEncodedKeys() throws IOException {
        byte[] bytes = hex("01 0007  00000003 01 02 ff  00000002 00000001 62 00000000 00000002 6161 00000000");
        List<Byte> elements = Arrays.asList((byte) -1, (byte) 1, (byte) 2);
        List<String> keys = Arrays.asList("aa", "b");
        for (int round = 0; round < 2; round++) {
            Map<String, List<Byte>> map = new LinkedHashMap<>();
            keys.forEach(key -> map.put(key, List.of()));
            Containers value = new Containers(Optional.of((short) 7), new LinkedHashSet<>(elements), map);
            assertThat(CONTAINERS.encode(value)).isEqualTo(bytes);
            assertThat(CONTAINERS.decode(bytes)).isEqualTo(value);
            Collections.reverse(elements);
            Collections.reverse(keys);
        }

        assertThat(CONTAINERS.decode(bytes).set()).containsExactly((byte) 1, (byte) 2, (byte) -1);
        assertThat(CONTAINERS.decode(bytes).map().keySet()).containsExactly("b", "aa");
    }

    @Test
    void nullElementsAndRepeatedKeysAreRejected() {
        assertThatThrownBy(() ->
                        CONTAINERS.encode(new Containers(Optional.empty(), Collections.singleton(null), Map.of())))
                .hasMessageContaining("set contains null");
        assertThatThrownBy(() -> CONTAINERS.encode(
                        new Containers(Optional.empty(), Set.of(), Collections.singletonMap("a", null))))
                .hasMessageContaining("map contains null");
        assertThatThrownBy(() -> CONTAINERS.decode(hex("00 00000002 0101 00000000")))
                .hasMessageContaining("two keys");
    }

    private static byte[] hex(String text) {
        return HexFormat.of().parseHex(text.replaceAll("\\s", ""));
    }
}
