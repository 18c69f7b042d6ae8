package io.zab.examples.compatibility;

import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;

/** Generates values for record codecs. A seed gives the same value in each class loader. A few cannot be encoded. */
final class RandomValues {
    /** The marker of the header for added components. A value that starts like it needs special care. */
    private static final UUID MARKER = new UUID(0xf57a61629c41d3e8L, 0x6b07be52c4198fadL);

    private final Random random;

    RandomValues(long seed) {
        random = new Random(seed);
    }

    Object next(Type type) throws ReflectiveOperationException {
        if (type instanceof ParameterizedType generic) {
            return collection(generic.getRawType(), generic.getActualTypeArguments());
        }
        Class<?> plain = (Class<?>) type;
        if (plain.isEnum()) {
            return pick(plain.getEnumConstants());
        }
        if (plain.isInterface()) {
            return next(pick(plain.getPermittedSubclasses()));
        }
        if (plain == CodecShapes.Large.class) {
            return new CodecShapes.Large(manyRows(), manyRows());
        }
        return plain.isRecord() ? record(plain) : leaf(plain);
    }

    private List<CodecShapes.Grown> manyRows() {
        long cents = pick(0L, 5L, 5L);
        return random.ints(pick(0, 2_000, 35_000))
                .mapToObj(count -> new CodecShapes.Grown("", count, cents * (count & 3), Optional.empty()))
                .toList();
    }

    private Object nextOrNull(Type type) throws ReflectiveOperationException {
        boolean primitive = type instanceof Class<?> plain && plain.isPrimitive();
        return !primitive && random.nextInt(500) == 0 ? null : next(type);
    }

    private Object record(Class<?> type) throws ReflectiveOperationException {
        RecordComponent[] components = type.getRecordComponents();
        Object[] values = new Object[components.length];
        for (int i = 0; i < values.length; i++) {
            values[i] = nextOrNull(components[i].getGenericType());
        }
        Constructor<?> constructor = type.getDeclaredConstructors()[0];
        constructor.setAccessible(true);
        try {
            return constructor.newInstance(values);
        } catch (InvocationTargetException _) {
            return record(type);
        }
    }

    private Object collection(Type kind, Type[] arguments) throws ReflectiveOperationException {
        if (kind == Optional.class) {
            return random.nextBoolean() ? Optional.empty() : Optional.of(next(arguments[0]));
        }
        List<Object> elements = new ArrayList<>();
        for (int left = random.nextInt(4); left > 0; left--) {
            elements.add(nextOrNull(arguments[0]));
        }
        if (kind != Map.class) {
            return kind == Set.class ? new LinkedHashSet<>(elements) : elements;
        }
        Map<Object, Object> map = new LinkedHashMap<>();
        for (Object key : elements) {
            map.put(key, nextOrNull(arguments[1]));
        }
        return map;
    }

    private Object leaf(Class<?> type) {
        long number = pick(0L, 1L, -1L, 0xf5L, 0xf57aL, Long.MIN_VALUE, random.nextLong(), random.nextLong());
        return switch (type.getSimpleName()) {
            case "boolean" -> random.nextBoolean();
            case "byte", "Byte" -> (byte) number;
            case "short", "Short" -> (short) number;
            case "char" -> (char) number;
            case "int", "Integer" -> (int) number;
            case "long", "Long" -> number;
            case "float" -> Float.intBitsToFloat((int) number);
            case "double" -> Double.longBitsToDouble(number);
            case "String" -> text();
            case "byte[]" -> Arrays.copyOf(BigInteger.valueOf(number).toByteArray(), pick(0, 1, 8, 9, 252, 700));
            case "UUID" -> pick(MARKER, new UUID(MARKER.getMostSignificantBits(), number), new UUID(number, 7));
            case "BigInteger" -> BigInteger.valueOf(number).pow(3);
            case "BigDecimal" -> BigDecimal.valueOf(number, random.nextInt(9) - 4);
            case "Instant" -> Instant.ofEpochMilli(number);
            case "Duration" -> Duration.ofNanos(number);
            case "LocalDate" -> LocalDate.ofEpochDay((int) number);
            case "ZonedDateTime" -> Instant.ofEpochSecond((int) number).atZone(ZoneId.of(pick("Z", "Europe/Berlin")));
            default -> throw new IllegalArgumentException("no generator for " + type);
        };
    }

    private String text() {
        String end = random.nextInt(200) == 0 ? "\ud83d" : pick("", "", "", "b", "?", "\0", "\u007f", "é", "€", "😀");
        return "a".repeat(pick(0, 0, 1, 7, 63, 64, 300)) + end;
    }

    @SafeVarargs
    private <T> T pick(T... choices) {
        return choices[random.nextInt(choices.length)];
    }
}
