package io.zab.recipes.internal.format.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Codec;
import io.zab.recipes.internal.format.command.ConfigCommand.Operation;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class PlainPutTest {

    @Test
    void plainPutHasTheBytesOfTheDerivedCodec() {
        for (String key : List.of("k", "größe/😀", "k".repeat(512))) {
            for (byte[] value : List.of(new byte[0], new byte[] {1, -2}, new byte[70_000])) {
                byte[] derived =
                        Records.encode(new ConfigCommand.Commit(0, List.of(new Operation.Put(key, value, false))));

                assertThat(PlainPut.encode(key, value)).isEqualTo(derived);
                assertThat(Records.encode(PlainPut.decode(derived))).isEqualTo(derived);
            }
        }
    }

    @Test
    void changedRecordIsDecodedOnlyIfTheDerivedCodecAgrees() throws IOException {
        Codec<ConfigCommand> derived = Codec.records(ConfigCommand.class);
        byte[] valid = PlainPut.encode("key", new byte[6]);
        for (int at = 0; at < valid.length; at++) {
            assertThat(PlainPut.decode(Arrays.copyOf(valid, at))).isNull();
            assertThat(PlainPut.decode(Arrays.copyOf(valid, valid.length + 1 + at)))
                    .isNull();
            for (int value = 0; value < 256; value++) {
                byte[] record = valid.clone();
                record[at] = (byte) value;
                ConfigCommand decoded = PlainPut.decode(record);
                if (decoded != null) {
                    assertThat(Records.encode(decoded))
                            .isEqualTo(Records.encode(derived.decode(Arrays.copyOfRange(record, 1, record.length))));
                }
            }
        }
    }
}
