package io.zab.codec;

import io.zab.Codec;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.DateTimeException;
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
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The codecs of {@link UUID}, the big numbers and the values of {@code java.time}. */
final class JdkValueCodecs {
    private static final Map<Class<?>, Codec<?>> CODECS = new HashMap<>();

    static {
        addNumbers();
        addAmounts();
        addLocalTimes();
        addZonedTimes();
    }

    private JdkValueCodecs() {}

    static @Nullable Codec<?> forType(Class<?> type) {
        return CODECS.get(type);
    }

    static Set<Class<?>> types() {
        return CODECS.keySet();
    }

    private static void addNumbers() {
        add(
                UUID.class,
                (id, out) -> {
                    out.writeLong(id.getMostSignificantBits());
                    out.writeLong(id.getLeastSignificantBits());
                },
                in -> new UUID(in.readLong(), in.readLong()));
        add(
                BigInteger.class,
                (number, out) -> ValueCodecs.BYTES.write(number.toByteArray(), out),
                in -> new BigInteger(ValueCodecs.BYTES.read(in)));
        add(
                BigDecimal.class,
                (number, out) -> {
                    ValueCodecs.BYTES.write(number.unscaledValue().toByteArray(), out);
                    out.writeInt(number.scale());
                },
                in -> new BigDecimal(new BigInteger(ValueCodecs.BYTES.read(in)), in.readInt()));
    }

    private static void addAmounts() {
        add(
                Duration.class,
                (duration, out) -> {
                    out.writeLong(duration.getSeconds());
                    out.writeInt(duration.getNano());
                },
                in -> Duration.ofSeconds(in.readLong(), in.readInt()));
        add(
                Period.class,
                (period, out) -> writeInts(out, period.getYears(), period.getMonths(), period.getDays()),
                in -> Period.of(in.readInt(), in.readInt(), in.readInt()));
    }

    private static void addLocalTimes() {
        add(
                LocalDate.class,
                (date, out) -> out.writeLong(date.toEpochDay()),
                in -> LocalDate.ofEpochDay(in.readLong()));
        add(LocalTime.class, (time, out) -> out.writeLong(time.toNanoOfDay()), JdkValueCodecs::readTime);
        add(LocalDateTime.class, JdkValueCodecs::writeDateTime, JdkValueCodecs::readDateTime);
        add(Year.class, (year, out) -> out.writeInt(year.getValue()), in -> Year.of(in.readInt()));
        add(
                YearMonth.class,
                (month, out) -> writeInts(out, month.getYear(), month.getMonthValue()),
                in -> YearMonth.of(in.readInt(), in.readInt()));
        add(
                MonthDay.class,
                (day, out) -> writeInts(out, day.getMonthValue(), day.getDayOfMonth()),
                in -> MonthDay.of(in.readInt(), in.readInt()));
    }

    private static void addZonedTimes() {
        add(
                Instant.class,
                (instant, out) -> {
                    out.writeLong(instant.getEpochSecond());
                    out.writeInt(instant.getNano());
                },
                in -> Instant.ofEpochSecond(in.readLong(), in.readInt()));
        add(ZoneOffset.class, (offset, out) -> out.writeInt(offset.getTotalSeconds()), JdkValueCodecs::readOffset);
        add(ZoneId.class, (zone, out) -> out.writeUTF(zone.getId()), in -> ZoneId.of(in.readUTF()));
        add(
                OffsetTime.class,
                (time, out) -> {
                    out.writeLong(time.toLocalTime().toNanoOfDay());
                    out.writeInt(time.getOffset().getTotalSeconds());
                },
                in -> OffsetTime.of(readTime(in), readOffset(in)));
        add(
                OffsetDateTime.class,
                (time, out) -> {
                    writeDateTime(time.toLocalDateTime(), out);
                    out.writeInt(time.getOffset().getTotalSeconds());
                },
                in -> OffsetDateTime.of(readDateTime(in), readOffset(in)));
        // The offset keeps the instant in a repeated hour, and on a JVM with other rules for the zone.
        add(
                ZonedDateTime.class,
                (time, out) -> {
                    writeDateTime(time.toLocalDateTime(), out);
                    out.writeInt(time.getOffset().getTotalSeconds());
                    out.writeUTF(time.getZone().getId());
                },
                in -> ZonedDateTime.ofInstant(readDateTime(in), readOffset(in), ZoneId.of(in.readUTF())));
    }

    private static <T> void add(Class<T> type, ValueCodecs.Writer<T> writer, ValueCodecs.Reader<T> reader) {
        CODECS.put(type, ValueCodecs.of(writer, in -> {
            try {
                return reader.read(in);
            } catch (DateTimeException | ArithmeticException | NumberFormatException e) {
                throw new IOException("a stored " + type.getSimpleName() + " is invalid: " + e.getMessage(), e);
            }
        }));
    }

    private static void writeInts(DataOutput out, int... values) throws IOException {
        for (int value : values) {
            out.writeInt(value);
        }
    }

    private static void writeDateTime(LocalDateTime time, DataOutput out) throws IOException {
        out.writeLong(time.toLocalDate().toEpochDay());
        out.writeLong(time.toLocalTime().toNanoOfDay());
    }

    private static LocalDateTime readDateTime(DataInput in) throws IOException {
        return LocalDateTime.of(LocalDate.ofEpochDay(in.readLong()), readTime(in));
    }

    private static LocalTime readTime(DataInput in) throws IOException {
        return LocalTime.ofNanoOfDay(in.readLong());
    }

    private static ZoneOffset readOffset(DataInput in) throws IOException {
        return ZoneOffset.ofTotalSeconds(in.readInt());
    }
}
