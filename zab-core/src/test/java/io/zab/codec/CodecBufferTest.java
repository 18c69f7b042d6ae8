package io.zab.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Codec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class CodecBufferTest {
    record Text(String value) {}

    record Nested(String before, String inner) {
        @Override
        public String inner() {
            try {
                return Codec.strings().decode(Codec.strings().encode(inner));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private static final Codec<Text> TEXTS = Codec.records(Text.class);

    @Test
    void laterEncodingsDoNotChangeAnEarlierResult() throws IOException {
        for (int length = 0; length < 9_000; length++) {
            Text text = new Text("a".repeat(length));
            byte[] bytes = TEXTS.encode(text);
            var _ = TEXTS.encode(new Text("other"));
            assertThat(TEXTS.decode(bytes)).isEqualTo(text);
        }
    }

    @Test
    void accessorMayEncodeAnotherValue() throws IOException {
        Codec<Nested> codec = Codec.records(Nested.class);
        Nested value = new Nested("before", "inner");
        for (int round = 0; round < 2; round++) {
            assertThat(codec.decode(codec.encode(value))).isEqualTo(value);
        }
    }

    @Test
    @SuppressWarnings("unchecked")
    void prefixIsFollowedByExactlyOneValue() throws IOException {
        PrefixedCodec<Text> codec = (PrefixedCodec<Text>) TEXTS;
        byte[] bytes = codec.encodeAfter((byte) 7, new Text("a"));

        assertThat(bytes).containsExactly(7, 0, 0, 0, 1, 'a');
        assertThat(codec.decodeAfterPrefix(bytes)).isEqualTo(new Text("a"));
        for (int length : List.of(0, 1, 5, 7)) {
            assertThatThrownBy(() -> codec.decodeAfterPrefix(Arrays.copyOf(bytes, length)))
                    .isInstanceOf(IOException.class);
        }
    }
}
