package io.zab.codec;

import static java.lang.invoke.MethodType.methodType;

import io.zab.Codec;
import java.io.DataInput;
import java.io.DataOutput;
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
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the keys of a replicated record. Compared as unsigned bytes, they have the natural order of their values, and none
 * is a prefix of another. So a record's key sorts by its components, and a replica needs no type to order keys.
 */
final class KeyCodecs {
    private static final long NANOS_PER_SECOND = 1_000_000_000;
    private static final int EACH_BYTE = 0x01010101;
    private static final Map<Class<?>, Codec<?>> ORDERED = new HashMap<>();

    static {
        addNumbers();
        addTimes();
        add(String.class, KeyCodecs::writeText, KeyCodecs::readText);
        addSigned(UUID.class, 16, 0, 8);
        addSigned(Character.class, 2);
        addSigned(Boolean.class, 1);
    }

    private KeyCodecs() {}

    /** Returns the plain codec for a type without a natural order, and null for an unsupported one. */
    static @Nullable Codec<?> forType(Class<?> type) {
        return isOrdered(type) ? ORDERED.get(boxed(type)) : ValueCodecs.forType(type);
    }

    /** Like {@link #forType}, but only writes, and marks the bytes of each {@link KeyPattern.Field}. */
    static @Nullable Codec<?> markingForType(Class<?> type) {
        if (type == BigDecimal.class) {
            return ValueCodecs.of(
                    (number, out) -> writeDecimal(number, KeyPattern.SCALE_MARK, out), KeyCodecs::readDecimal);
        } else if (type == ZonedDateTime.class) {
            return ValueCodecs.of((time, out) -> writeZoned(time, KeyPattern.OFFSET_MARK, out), KeyCodecs::readZoned);
        }
        return forType(type);
    }

    static boolean isOrdered(Class<?> type) {
        return ORDERED.containsKey(boxed(type));
    }

    private static Class<?> boxed(Class<?> type) {
        return methodType(type).wrap().returnType();
    }

    private static void addNumbers() {
        add(Long.class, KeyCodecs::writeLong, KeyCodecs::readLong);
        add(Integer.class, KeyCodecs::writeInt, KeyCodecs::readInt);
        addSigned(Short.class, 2, 0);
        addSigned(Byte.class, 1, 0);
        add(
                Double.class,
                (number, out) -> writeLong(mirror(Double.doubleToLongBits(number)), out),
                in -> Double.longBitsToDouble(mirror(readLong(in))));
        add(
                Float.class,
                (number, out) -> writeInt(mirror(Float.floatToIntBits(number)), out),
                in -> Float.intBitsToFloat(mirror(readInt(in))));
        add(BigDecimal.class, (number, out) -> writeDecimal(number, 0, out), KeyCodecs::readDecimal);
        add(
                BigInteger.class,
                (number, out) -> writeDecimal(new BigDecimal(number), 0, out),
                in -> readDecimal(in).unscaledValue());
    }

    private static void addTimes() {
        addSigned(Duration.class, 12, 0);
        addSigned(Instant.class, 12, 0);
        addSigned(LocalDate.class, 8, 0);
        addSigned(LocalTime.class, 8);
        addSigned(LocalDateTime.class, 16, 0);
        addSigned(Year.class, 4, 0);
        addSigned(YearMonth.class, 8, 0);
        addSigned(MonthDay.class, 8);
        add(
                ZoneOffset.class,
                (offset, out) -> writeInt(-offset.getTotalSeconds(), out),
                in -> ZoneOffset.ofTotalSeconds(-readInt(in)));
        add(OffsetTime.class, KeyCodecs::writeOffsetTime, KeyCodecs::readOffsetTime);
        add(OffsetDateTime.class, (time, out) -> writeMoment(time, 0, out), KeyCodecs::readMoment);
        add(ZonedDateTime.class, (time, out) -> writeZoned(time, 0, out), KeyCodecs::readZoned);
    }

    private static <T> void add(Class<T> type, ValueCodecs.Writer<T> writer, ValueCodecs.Reader<T> reader) {
        ORDERED.put(type, ValueCodecs.of(writer, reader));
    }

    /** Adds a type whose plain bytes have a fixed length, and are in order once the sign bits at these offsets are inverted. */
    @SuppressWarnings("unchecked")
    private static <T> void addSigned(Class<T> type, int length, int... signs) {
        Codec<T> plain = (Codec<T>) Objects.requireNonNull(ValueCodecs.forType(type));
        add(type, (value, out) -> out.write(invertSigns(plain.encode(value), signs)), in -> {
            return plain.decode(invertSigns(ValueCodecs.readBytes(in, length), signs));
        });
    }

    private static byte[] invertSigns(byte[] bytes, int[] offsets) {
        for (int offset : offsets) {
            bytes[offset] ^= Byte.MIN_VALUE;
        }
        return bytes;
    }

    private static void writeLong(long value, DataOutput out) throws IOException {
        out.writeLong(value ^ Long.MIN_VALUE);
    }

    private static long readLong(DataInput in) throws IOException {
        return in.readLong() ^ Long.MIN_VALUE;
    }

    private static void writeInt(int value, DataOutput out) throws IOException {
        out.writeInt(value ^ Integer.MIN_VALUE);
    }

    private static int readInt(DataInput in) throws IOException {
        return in.readInt() ^ Integer.MIN_VALUE;
    }

    /** Reverses the order of the negative floating-point numbers. It is its own inverse. */
    private static long mirror(long bits) {
        return bits < 0 ? bits ^ Long.MAX_VALUE : bits;
    }

    private static int mirror(int bits) {
        return bits < 0 ? bits ^ Integer.MAX_VALUE : bits;
    }

    /** Writes each UTF-16 unit plus one in up to three bytes, and then a zero. UTF-8 would not have the order of strings. */
    private static void writeText(String text, DataOutput out) throws IOException {
        for (int at = 0; at < text.length(); at++) {
            int unit = text.charAt(at) + 1;
            if (unit < 0x80) {
                out.writeByte(unit);
            } else if (unit < 0x4000) {
                out.writeShort(0x8000 | unit);
            } else {
                out.writeByte(0xC0 | unit >> 16);
                out.writeShort(unit);
            }
        }
        out.writeByte(0);
    }

    private static String readText(DataInput in) throws IOException {
        StringBuilder text = new StringBuilder();
        for (int first = in.readUnsignedByte(); first != 0; first = in.readUnsignedByte()) {
            int unit = first;
            if (first >= 0xC0) {
                unit = (first & 0x3F) << 16 | in.readUnsignedShort();
            } else if (first >= 0x80) {
                unit = (first & 0x3F) << 8 | in.readUnsignedByte();
            }
            text.append((char) (unit - 1));
        }
        return text.toString();
    }

    /** Writes the sign, the magnitude and the digits without trailing zeros. The scale follows, so 1.0 precedes 1.00. */
    private static void writeDecimal(BigDecimal number, int mark, DataOutput out) throws IOException {
        int sign = number.signum();
        out.writeByte(sign + 1);
        if (sign != 0) {
            writeLong(sign * ((long) number.precision() - number.scale()), out);
            String digits = number.unscaledValue().abs().toString();
            int end = digits.length();
            while (digits.charAt(end - 1) == '0') {
                end--;
            }
            int mask = sign < 0 ? 0xFF : 0;
            for (int at = 0; at < end; at++) {
                out.writeByte(digits.charAt(at) ^ mask);
            }
            out.writeByte(mask);
        }
        writeInt(number.scale() ^ (mark * EACH_BYTE), out);
    }

    private static BigDecimal readDecimal(DataInput in) throws IOException {
        int sign = in.readByte() - 1;
        if (sign == 0) {
            return BigDecimal.valueOf(0, readInt(in));
        }
        long magnitude = sign * readLong(in);
        int mask = sign < 0 ? 0xFF : 0;
        StringBuilder digits = new StringBuilder();
        for (int next = in.readUnsignedByte(); next != mask; next = in.readUnsignedByte()) {
            digits.append((char) (next ^ mask));
        }
        int scale = readInt(in);
        digits.repeat('0', (int) (magnitude + scale - digits.length()));
        BigInteger unscaled = new BigInteger(digits.toString());
        return new BigDecimal(sign < 0 ? unscaled.negate() : unscaled, scale);
    }

    private static void writeOffsetTime(OffsetTime time, DataOutput out) throws IOException {
        int offset = time.getOffset().getTotalSeconds();
        writeLong(time.toLocalTime().toNanoOfDay() - offset * NANOS_PER_SECOND, out);
        writeInt(offset, out);
    }

    private static OffsetTime readOffsetTime(DataInput in) throws IOException {
        long utc = readLong(in);
        int offset = readInt(in);
        return OffsetTime.of(LocalTime.ofNanoOfDay(utc + offset * NANOS_PER_SECOND), ZoneOffset.ofTotalSeconds(offset));
    }

    private static void writeZoned(ZonedDateTime time, int mark, DataOutput out) throws IOException {
        writeMoment(time.toOffsetDateTime(), mark, out);
        writeText(time.getZone().getId(), out);
    }

    private static ZonedDateTime readZoned(DataInput in) throws IOException {
        return readMoment(in).atZoneSameInstant(ZoneId.of(readText(in)));
    }

    private static void writeMoment(OffsetDateTime time, int mark, DataOutput out) throws IOException {
        writeLong(time.toEpochSecond(), out);
        out.writeInt(time.getNano());
        writeInt(time.getOffset().getTotalSeconds() ^ (mark * EACH_BYTE), out);
    }

    private static OffsetDateTime readMoment(DataInput in) throws IOException {
        return OffsetDateTime.ofInstant(
                Instant.ofEpochSecond(readLong(in), in.readInt()), ZoneOffset.ofTotalSeconds(readInt(in)));
    }
}
