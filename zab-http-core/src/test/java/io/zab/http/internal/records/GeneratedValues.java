package io.zab.http.internal.records;

import java.lang.reflect.Constructor;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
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
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;

/** Generates values of any type that a record can store, with a preference for the extreme ones. */
final class GeneratedValues {
    private static final List<String> WORDS = List.of(
            "",
            "sorted",
            "comparator",
            "null",
            "10",
            "2",
            "Zo\u00eb",
            "\"\\/",
            "\n\r\t\0",
            "\u001b[2J\u007f\u009b",
            "\u202e\u2028\ufeff\ufffd\uffff",
            "\ud83d\ude00");

    private final Random random;
    private final boolean inKey;

    GeneratedValues(Random random, boolean inKey) {
        this.random = random;
        this.inKey = inKey;
    }

    Object next(Type type) {
        if (type instanceof ParameterizedType generic) {
            return collection(generic.getRawType(), generic.getActualTypeArguments());
        }
        Class<?> plain = (Class<?>) type;
        if (plain.isRecord()) {
            return record(plain);
        } else if (plain.isEnum()) {
            return oneOf(plain.getEnumConstants());
        }
        return plain.isInterface() ? next(oneOf(plain.getPermittedSubclasses())) : single(plain.getSimpleName());
    }

    @SafeVarargs
    private <T> T oneOf(T... choices) {
        return choices[random.nextInt(choices.length)];
    }

    private Object record(Class<?> type) {
        RecordComponent[] components = type.getRecordComponents();
        try {
            Constructor<?> constructor = type.getDeclaredConstructors()[0];
            constructor.setAccessible(true);
            return constructor.newInstance(Arrays.stream(components)
                    .map(component -> next(component.getGenericType()))
                    .toArray());
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(type.getName(), e);
        }
    }

    @SuppressWarnings("unchecked")
    private Object collection(Type raw, Type[] arguments) {
        List<Object> elements = new ArrayList<>();
        for (int left = random.nextInt(4); left > 0; left--) {
            elements.add(next(arguments[0]));
        }
        if (raw == Optional.class) {
            return elements.stream().findFirst();
        } else if (raw == List.class) {
            return elements;
        }
        boolean sorted = arguments[0] instanceof Class<?> plain
                && Comparable.class.isAssignableFrom(plain)
                && random.nextBoolean();
        Comparator<Object> order = sorted && random.nextInt(3) == 0 ? Collections.reverseOrder() : null;
        if (raw == Set.class) {
            Set<Object> set = sorted ? new TreeSet<>(order) : new LinkedHashSet<>();
            set.addAll(elements);
            return set;
        }
        Map<Object, Object> map = sorted ? new TreeMap<>(order) : new LinkedHashMap<>();
        elements.forEach(key -> map.put(key, next(arguments[1])));
        return map;
    }

    private Object single(String type) {
        return switch (type) {
            case "long", "Long" -> (Object) number();
            case "int", "Integer" ->
                (Object) (int) oneOf(number(), number() >> 32).longValue();
            case "short", "Short" -> (Object) (short) number();
            case "byte", "Byte" -> (Object) (byte) number();
            case "char", "Character" ->
                (Object) (char) oneOf(number(), 0xd800L, (long) '"').longValue();
            case "boolean", "Boolean" -> (Object) random.nextBoolean();
            case "double", "Double" -> (Object) floating();
            case "float", "Float" -> oneOf((float) floating(), Float.intBitsToFloat(random.nextInt()));
            case "String" -> text();
            case "byte[]" -> BigInteger.valueOf(number()).toByteArray();
            case "UUID" -> new UUID(number(), number());
            case "BigInteger" -> bigInteger();
            case "BigDecimal" ->
                new BigDecimal(bigInteger(), oneOf(0, 2, 8, -3, 500, Integer.MAX_VALUE, Integer.MIN_VALUE));
            default -> time(type);
        };
    }

    private long number() {
        return oneOf(0L, 0L, -1L, Long.MIN_VALUE, Long.MAX_VALUE, (1L << 53) + 1, random.nextLong());
    }

    private double floating() {
        return oneOf(
                0.0,
                -0.0,
                0.1,
                Double.NaN,
                Double.NEGATIVE_INFINITY,
                Double.POSITIVE_INFINITY,
                Double.MIN_VALUE,
                Double.MAX_VALUE,
                Double.longBitsToDouble(random.nextLong()));
    }

    private BigInteger bigInteger() {
        return BigInteger.valueOf(number()).multiply(BigInteger.TEN.pow(oneOf(0, 1, 40)));
    }

    private String text() {
        String word = WORDS.get(random.nextInt(WORDS.size()));
        // Only a key can store an unpaired surrogate.
        return oneOf(word, word, word + (inKey ? "\ud800" : "") + (char) random.nextInt(0xd800));
    }

    private Object time(String type) {
        LocalDate date = oneOf(
                LocalDate.MIN,
                LocalDate.MAX,
                LocalDate.of(2026, 10, 25),
                LocalDate.ofEpochDay(random.nextInt(-5_000_000, 5_000_000)));
        LocalTime time = oneOf(
                LocalTime.MIN, LocalTime.MAX, LocalTime.of(2, 30), LocalTime.ofSecondOfDay(random.nextInt(86_400)));
        ZoneOffset offset =
                oneOf(ZoneOffset.UTC, ZoneOffset.MAX, ZoneOffset.ofTotalSeconds(random.nextInt(-64_800, 64_800)));
        ZoneId zone = oneOf(offset, ZoneId.of("Europe/Paris"), ZoneId.of("UTC"), ZoneId.of("GMT+05:30"));
        return switch (type) {
            case "Duration" -> Duration.ofSeconds(number(), time.getNano());
            case "Period" -> Period.of((int) number(), random.nextInt(), oneOf(0, Integer.MIN_VALUE));
            case "Instant" -> oneOf(Instant.MIN, Instant.MAX, date.atTime(time).toInstant(offset));
            case "LocalDate" -> date;
            case "LocalTime" -> time;
            case "LocalDateTime" -> LocalDateTime.of(date, time);
            case "Year" -> Year.from(date);
            case "YearMonth" -> YearMonth.from(date);
            case "MonthDay" -> MonthDay.from(date);
            case "ZoneOffset" -> offset;
            case "ZoneId" -> zone;
            case "OffsetTime" -> OffsetTime.of(time, offset);
            case "OffsetDateTime" -> OffsetDateTime.of(date, time, offset);
            case "ZonedDateTime" -> {
                ZonedDateTime zoned = ZonedDateTime.of(date.withYear(date.getYear() % 100_000), time, zone);
                yield oneOf(zoned, zoned.withLaterOffsetAtOverlap());
            }
            default -> throw new IllegalArgumentException(type);
        };
    }
}
