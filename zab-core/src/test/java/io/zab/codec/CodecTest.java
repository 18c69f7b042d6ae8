package io.zab.codec;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Codec;
import io.zab.Tag;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.DayOfWeek;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class CodecTest {
    sealed interface Command {
        @Tag(1)
        record Add(long n, String note) implements Command {}

        @Tag(value = 2, since = 3)
        record Clear() implements Command {}
    }

    record Everything(
            boolean z,
            byte b,
            short s,
            char c,
            int i,
            float f,
            double d,
            Long boxed,
            DayOfWeek day,
            List<List<String>> texts,
            List<Command> commands) {}

    private final Codec<Command> commands = Codec.records(Command.class);

    @Test
    void commandIsStoredAsItsTagAndComponents() throws IOException {
        assertThat(HexFormat.of().formatHex(commands.encode(new Command.Add(5, "é"))))
                .isEqualTo("0001" + "0000000000000005" + "00000002c3a9");
    }

    @Test
    void everySupportedComponentTypeSurvivesARoundTrip() throws IOException {
        Everything value = new Everything(
                true,
                (byte) -1,
                (short) 2,
                'x',
                4,
                5.5f,
                6.5,
                7L,
                DayOfWeek.MONDAY,
                List.of(List.of("", "😀".repeat(400_000))),
                List.of(new Command.Add(1, "a"), new Command.Clear()));
        Codec<Everything> codec = Codec.records(Everything.class);
        assertThat(codec.decode(codec.encode(value))).isEqualTo(value);
        assertThat(codec.since(value))
                .as("the version of the newest nested record")
                .isEqualTo(3);
    }

    record Varargs(String key, byte... value) {}

    @Test
    void varargsComponentSurvivesARoundTrip() throws IOException {
        Codec<Varargs> codec = Codec.records(Varargs.class);

        assertThat(codec.decode(codec.encode(new Varargs("key", (byte) 1, (byte) 2)))
                        .value())
                .containsExactly(1, 2);
    }

    @Test
    void malformedBytesAreRejected() {
        Map.of(
                        "0009",
                        "no record with tag 9",
                        "000200",
                        "1 of 3 bytes were left over",
                        "00010000000000000005ffffffff",
                        "negative")
                .forEach((hex, message) -> assertThatThrownBy(
                                () -> commands.decode(HexFormat.of().parseHex(hex)))
                        .isInstanceOf(IOException.class)
                        .hasMessageContaining(message));
    }

    @Test
    void hugeStoredLengthFailsWithoutExhaustingTheHeap() {
        assertThatThrownBy(() -> Codec.bytes().decode(HexFormat.of().parseHex("7ffffff0")))
                .isInstanceOf(IOException.class);
    }

    @Test
    void valuesThatWouldChangeOnTheWayAreRejected() {
        assertThatThrownBy(() -> commands.encode(new Command.Add(1, null))).hasMessageContaining("Add.note is null");
        assertThatThrownBy(() -> commands.encode(new Command.Add(1, "a\ud83d")))
                .hasMessageContaining("surrogate at index 1");
    }

    @Test
    void applicationsCodecReceivesTheJdksDataStreams() throws IOException {
        Codec<String> toTheEnd = new Codec<>() {
            @Override
            public void write(String value, DataOutput out) throws IOException {
                DataOutputStream stream = (DataOutputStream) out;
                stream.write(value.getBytes(UTF_8));
                stream.writeByte('0' + stream.size());
                stream.close();
            }

            @Override
            public String read(DataInput in) throws IOException {
                DataInputStream stream = (DataInputStream) in;
                stream.mark(1);
                int first = stream.read();
                stream.reset();
                return first + " " + stream.available() + " " + new String(stream.readAllBytes(), UTF_8);
            }
        };

        assertThat(toTheEnd.decode(toTheEnd.encode("abc"))).isEqualTo("97 4 abc3");
    }

    record CountedKey(int number) {
        static final AtomicInteger READS = new AtomicInteger();

        @Override
        public int number() {
            READS.incrementAndGet();
            return number;
        }
    }

    record Keyed(Set<CountedKey> set, Map<CountedKey, String> map) {}

    @Test
    void eachKeyIsEncodedOnce() throws IOException {
        Codec.records(Keyed.class).encode(new Keyed(Set.of(new CountedKey(1)), Map.of(new CountedKey(2), "")));

        assertThat(CountedKey.READS).hasValue(2);
    }

    sealed interface Untagged {
        record One() implements Untagged {}
    }

    sealed interface Duplicate {
        @Tag(1)
        record One() implements Duplicate {}

        @Tag(1)
        record Two() implements Duplicate {}
    }

    record WithMap(Map<String, Object> map) {}

    record Tree(List<Tree> children) {}

    @Test
    void unsupportedTypesAreRejectedWhenTheCodecIsCreated() {
        assertThatThrownBy(() -> Codec.records(Untagged.class)).hasMessageContaining("must be a record with a @Tag");
        assertThatThrownBy(() -> Codec.records(Duplicate.class)).hasMessageContaining("both have tag 1");
        assertThatThrownBy(() -> Codec.records(WithMap.class))
                .hasMessageContaining("WithMap.map has the unsupported type");
        assertThatThrownBy(() -> Codec.records(Tree.class)).hasMessageContaining("contains itself");
        assertThatThrownBy(() -> Codec.records(String.class)).hasMessageContaining("neither a record");
    }
}
