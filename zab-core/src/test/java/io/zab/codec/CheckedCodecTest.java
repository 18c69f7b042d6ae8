package io.zab.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Codec;
import io.zab.Since;
import java.io.ByteArrayOutputStream;
import java.io.DataInput;
import java.io.DataOutputStream;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class CheckedCodecTest {
    record Before(int id) {}

    record After(int id, @Since(2) String note) {}

    private final ByteArrayOutputStream written = new ByteArrayOutputStream();
    private final DataOutputStream out = new DataOutputStream(written);

    @Test
    void valueThatCannotBeReadBackIsNotWritten() {
        Codec<String> numbers = Codec.checked(
                ValueCodecs.of((text, to) -> to.writeUTF(text), in -> String.valueOf(Integer.parseInt(in.readUTF()))));

        assertThatThrownBy(() -> numbers.encode("ten"))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("cannot read back the java.lang.String")
                .hasCauseInstanceOf(NumberFormatException.class);
        assertThatThrownBy(() -> numbers.write("ten", out)).hasCauseInstanceOf(NumberFormatException.class);
        assertThat(written.size()).isZero();
    }

    @Test
    void bytesThatTheReaderLeavesAreAnError() {
        Codec<Integer> narrow = Codec.checked(ValueCodecs.of((n, to) -> to.writeLong(n), DataInput::readInt));

        assertThatThrownBy(() -> narrow.encode(1)).hasMessageContaining("left over");
        assertThatThrownBy(() -> narrow.write(1, out)).hasMessageContaining("left over");
    }

    @Test
    void bytesVersionsAndLayoutAreThoseOfTheWrappedCodec() throws IOException {
        Codec<After> plain = Codec.records(After.class);
        Codec<After> checked = Codec.checked(plain);
        After value = new After(7, "late");
        checked.write(value, out);

        assertThat(checked.encode(value)).isEqualTo(plain.encode(value)).isEqualTo(written.toByteArray());
        assertThat(checked.decode(plain.encode(value))).isEqualTo(value);
        assertThat(checked.since(value)).isEqualTo(2);
        assertThat(CodecLayout.of(checked)).isPresent().isEqualTo(CodecLayout.of(plain));
    }

    @Test
    void checkedCommandsStillRejectAnUnknownComponent() throws IOException {
        byte[] newer = Codec.records(After.class).encode(new After(7, "late"));
        Codec<Before> commands = EvolvingCodec.forCommands(Codec.checked(Codec.records(Before.class)));

        assertThatThrownBy(() -> commands.decode(newer)).hasMessageContaining("Upgrade this node");
    }
}
