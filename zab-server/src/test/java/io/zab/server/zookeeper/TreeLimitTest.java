package io.zab.server.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TreeLimitTest {
    @ParameterizedTest
    @CsvSource({"48, 1, 16", "256, 1, 160", "1024, 1, 736", "1024, 11, 716", "1024, 500, 608"})
    void treeGetsTheHeapThatBuffersAndLargeWritesLeave(long heapMib, int requestMib, long treeMib) {
        Limits limits = new Limits((requestMib << 20) - 1, 2000, 0, 0);

        assertThat(limits.treeBytesMax(heapMib << 20)).isEqualTo(treeMib << 20);
    }
}
