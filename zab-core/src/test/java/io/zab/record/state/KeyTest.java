package io.zab.record.state;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class KeyTest {
    @Test
    void storedHashIsFnv1aOfTheUnsignedBytes() {
        assertThat(new Key(new byte[0]).storedHash()).isEqualTo(0x811C9DC5);
        assertThat(new Key("foobar".getBytes(UTF_8)).storedHash()).isEqualTo(0xBF9CF968);
        assertThat(new Key(new byte[] {(byte) 0xFF}).storedHash()).isEqualTo(0x7A0B824E);
    }
}
