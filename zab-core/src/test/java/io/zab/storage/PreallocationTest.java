package io.zab.storage;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class PreallocationTest {
    private static final int KIB = 1024;

    private final Preallocation preallocation = new Preallocation(64 << 20);

    private void write(int groups, int bytes) {
        for (int i = 0; i < groups; i++) {
            preallocation.onGroup(bytes);
        }
    }

    @Test
    void stepGrowsWithTheFileUpToHalfAMebibyte() {
        write(100, KIB);
        assertThat(preallocation.sizeFor(KIB)).isEqualTo(64 * KIB);
        assertThat(preallocation.sizeFor(129 * KIB)).isEqualTo(256 * KIB);
        assertThat(preallocation.sizeFor(8193 * KIB)).isEqualTo((8192 + 512) * KIB);
    }

    @Test
    void writesNoZerosWhileMostGroupsAreLarge() {
        write(20, 128 * KIB);
        write(1, KIB);
        assertThat(preallocation.sizeFor(8193 * KIB)).isEqualTo(8193 * KIB);
        write(20, KIB);
        assertThat(preallocation.sizeFor(8193 * KIB)).isEqualTo((8192 + 512) * KIB);
    }
}
