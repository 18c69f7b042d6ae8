package io.zab.record.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.zab.record.state.Step.Seen;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Pins the bytes that docs/internals/formats.md describes for a replicated record. */
class RecordFormatTest {
    private static final Key A = new Key(new byte[] {'a'});
    private static final Key B = new Key(new byte[] {'b'});
    private static final Patch PATCH = new Patch(
            9,
            false,
            0,
            250,
            List.of(
                    new Part(0, true, List.of(), List.of(), List.of()),
                    new Part(
                            1,
                            false,
                            List.of(),
                            List.of(Span.ALL),
                            List.of(new Step(A, Seen.NOTHING, true, new byte[] {7}), Step.read(B, Seen.ABSENT)))));

    private static final byte[] PATCH_BYTES = bytes("""
            d701 0000000000000009 00 0000000000000000 000000fa 02
            00 01 00000000
            01 02 00000002  0c 00000001 61 00000001 07  01 00000001 62
            """);

    private static final byte[] STATE_BYTES = bytes("""
            0000000000000001
            00000001  00000002 0000000000000009 00000001 0000000000000001
            00000001  00000003 00000001 0000012c 00000001 00000002e40c292c
            00000000000003e8
            00000002
            0000000000000000 0000000000000000 00000000
            0000000000000001 0000000000000000 00000001  00000001 61 0000000000000001 00000001 07
            """);

    private static byte[] bytes(String hex) {
        return HexFormat.of().parseHex(hex.replaceAll("\\s", ""));
    }

    private static byte[] bytesOf(RecordState state) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        StateFormat.write(state, new DataOutputStream(out));
        return out.toByteArray();
    }

    @Test
    void commandKeepsItsBytes() throws IOException {
        assertThat(PatchFormat.encode(PATCH)).isEqualTo(PATCH_BYTES);
        assertThat(PatchFormat.encode(PatchFormat.decode(ByteBuffer.wrap(PATCH_BYTES))))
                .isEqualTo(PATCH_BYTES);
    }

    @Test
    void commandWithRangesKeepsItsBytes() throws IOException {
        List<RangeRead> ranges = List.of(new RangeRead(new Span(A, B), false, 1), new RangeRead(Span.ALL, true, 3));
        Patch patch =
                new Patch(9, true, 4, 250, List.of(new Part(1, false, ranges, List.of(new Span(B, null)), List.of())));
        byte[] expected = bytes("""
                d702 0000000000000009 01 0000000000000004 000000fa 01
                01 0c
                00000002  01 00000001 61 00000001 62 00000001  02 00000000 00000003
                00000001  00 00000001 62
                00000000
                """);

        assertThat(PatchFormat.encode(patch)).isEqualTo(expected);
        assertThat(PatchFormat.decode(ByteBuffer.wrap(expected))).isEqualTo(patch);
        expected[1] = 1;
        assertThatIOException().isThrownBy(() -> PatchFormat.decode(ByteBuffer.wrap(expected)));
    }

    @Test
    void renewalKeepsItsBytes() throws IOException {
        byte[] expected = bytes("d702 0000000000000000 02 0000000000000000 00000000 00");

        assertThat(PatchFormat.encode(Patch.RENEWAL)).isEqualTo(expected);
        assertThat(PatchFormat.decode(ByteBuffer.wrap(expected))).isEqualTo(Patch.RENEWAL);
    }

    @Test
    void commandOfAnotherLengthOrCodecIsRefused() {
        for (int length = 0; length <= PATCH_BYTES.length + 1; length++) {
            ByteBuffer other = ByteBuffer.wrap(
                    length == PATCH_BYTES.length ? new byte[length] : Arrays.copyOf(PATCH_BYTES, length));
            assertThatIOException()
                    .isThrownBy(() -> PatchFormat.decode(other))
                    .withMessageContaining("give the record another");
        }
    }

    @Test
    void stateKeepsItsBytes() throws IOException {
        Patch stale = new Patch(5, false, 0, 300, List.of(Part.ofKeys(1, List.of(Step.read(A, Seen.ABSENT)))));
        RecordState state = RecordState.EMPTY
                .apply(PATCH, 2, 500)
                .state()
                .apply(stale, 3, 1000)
                .state();
        RecordState restored = StateFormat.read(new DataInputStream(new ByteArrayInputStream(STATE_BYTES)));

        assertThat(bytesOf(state)).isEqualTo(STATE_BYTES);
        assertThat(bytesOf(restored)).isEqualTo(STATE_BYTES);
        assertThat(restored.heapBytes()).isEqualTo(state.heapBytes());
    }
}
