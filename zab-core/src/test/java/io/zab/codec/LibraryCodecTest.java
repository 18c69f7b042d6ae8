package io.zab.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Codec;
import io.zab.Ignoring;
import io.zab.Mount;
import java.io.IOException;
import java.math.BigInteger;
import org.junit.jupiter.api.Test;

class LibraryCodecTest {
    private final Codec<BigInteger> plain = Codec.of(BigInteger::toByteArray, BigInteger::new);
    private final Codec<BigInteger> versioned =
            Codec.of(BigInteger::toByteArray, BigInteger::new, BigInteger::intValue);

    @Test
    void sinceFunctionChangesTheVersionButNotTheBytes() throws IOException {
        assertThat(plain.since(BigInteger.TWO)).isEqualTo(1);
        assertThat(versioned.since(BigInteger.TWO)).isEqualTo(2);
        assertThat(versioned.encode(BigInteger.TWO))
                .containsExactly(0, 0, 0, 1, 2)
                .isEqualTo(plain.encode(BigInteger.TWO));
    }

    @Test
    void laterMountVersionNeedsTheSinceFunction() {
        assertThat(Mount.of(1, "orders", 1, plain, new Ignoring<>()).version()).isOne();
        assertThat(Mount.of(1, "orders", 2, versioned, new Ignoring<>()).version())
                .isEqualTo(2);

        assertThatThrownBy(() -> Mount.of(1, "orders", 2, Codec.checked(plain), new Ignoring<>()))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll("\"orders\" has version 2", "third function", "since");
    }

    @Test
    void rejectsVersionBelowOne() {
        assertThatThrownBy(() -> versioned.since(BigInteger.ZERO)).hasMessageContaining("returned 0. Return 1");
    }

    @Test
    void codecWithSinceFunctionRejectsValueThatItCannotRead() {
        Codec<BigInteger> broken = Codec.of(_ -> new byte[0], BigInteger::new, _ -> 2);

        assertThatThrownBy(() -> broken.encode(BigInteger.ONE)).hasMessageContaining("cannot read back");
    }
}
