package io.zab.examples.compatibility;

import io.zab.Since;
import io.zab.Tag;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.Month;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/** The types on which two releases' codecs are compared. Each release loads its own copy of them. */
final class CodecShapes {
    static final List<Class<?>> SUPPORTED = List.of(
            Primitives.class,
            Values.class,
            Command.class,
            Collections.class,
            Grown.class,
            GrownEverywhere.class,
            Original.class,
            Tiny.class,
            TinyGrown.class,
            Empty.class,
            Picky.class);

    static final List<Class<?>> UNSUPPORTED = List.of(
            Recursive.class,
            Untagged.class,
            ListOfNothing.class,
            AddedTooEarly.class,
            NoEmptyValue.class,
            String.class);

    private CodecShapes() {}

    enum Colour {
        RED,
        GREEN {}
    }

    record Primitives(boolean z, byte b, short s, char c, int i, long l, float f, double d, int again, Long boxed) {}

    @SuppressWarnings("ArrayRecordComponent")
    record Values(
            String text,
            byte[] bytes,
            Colour colour,
            Month month,
            UUID id,
            BigInteger integer,
            BigDecimal decimal,
            Instant instant,
            Duration duration,
            LocalDate date,
            ZonedDateTime zoned) {}

    sealed interface Command {
        @Tag(1)
        record Put(String key, List<Original> lines) implements Command {}

        @Tag(value = 65_535, since = 3)
        record Clear() implements Command {}

        sealed interface Nested extends Command {}

        @Tag(value = 300, since = 2)
        record Move(Optional<Primitives> from, Set<Colour> to) implements Nested {}
    }

    record Collections(
            Map<String, Long> counts,
            Set<Integer> numbers,
            Set<Byte> bytes,
            Set<UUID> ids,
            Set<Empty> nothing,
            Set<byte[]> arrays,
            Map<Original, List<Optional<String>>> byRecord,
            Map<Set<String>, Map<Short, Command>> nested) {}

    record Original(String name, int count) {}

    record Grown(
            String name,
            int count,
            @Since(2) long cents,
            @Since(4) Optional<Original> origin) {}

    record GrownEverywhere(
            Set<Original> plainKeys,
            Map<Grown, Grown> grownKeys,
            List<Command> commands,
            Set<Set<TinyGrown>> sets,
            Grown last,
            @Since(2) String note,
            @Since(2) Map<String, Grown> more,
            @Since(5) List<Set<Grown>> deep) {}

    /** Its lists are so long that a reader packs the header, and decodes the added list as a stream. */
    record Large(List<Grown> rows, @Since(2) List<Grown> more) {}

    record Tiny(byte only) {}

    record TinyGrown(byte only, @Since(2) boolean flag) {}

    record Empty() {}

    record Picky(int stored, byte read) {
        Picky {
            if (stored == 1) {
                throw new IllegalArgumentException("stored is 1");
            }
        }

        @Override
        public byte read() {
            if (read == 1) {
                throw new IllegalStateException("read is 1");
            }
            return read;
        }
    }

    record Recursive(Optional<Recursive> next) {}

    sealed interface Untagged {
        record One() implements Untagged {}
    }

    record ListOfNothing(List<Empty> list) {}

    record AddedTooEarly(@Since(2) int added, int original) {}

    record NoEmptyValue(int original, @Since(2) UUID added) {}
}
