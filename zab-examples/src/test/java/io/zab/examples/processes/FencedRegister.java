package io.zab.examples.processes;

import static org.assertj.core.api.Assertions.assertThat;

/** A number that lock holders read and write back plus one. It rejects writes with stale tokens. Not thread-safe. */
final class FencedRegister {
    private long highestToken;
    private long value;
    private long accepted;
    private long rejected;

    long read(long token) {
        highestToken = Math.max(highestToken, token);
        return value;
    }

    void write(long token, long newValue) {
        if (token < highestToken) {
            rejected++;
        } else {
            value = newValue;
            accepted++;
        }
    }

    long accepted() {
        return accepted;
    }

    void check() {
        assertThat(value).as("value after %d accepted increments", accepted).isEqualTo(accepted);
    }

    @Override
    public String toString() {
        return accepted + " increments, " + rejected + " stale writes rejected";
    }
}
