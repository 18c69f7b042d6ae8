package io.zab.server.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TreeLimitTest {
    @ParameterizedTest
    @CsvSource({"48, 1, 16", "256, 1, 160", "1024, 1, 736", "1024, 11, 716", "1024, 500, 608"})
    void treeGetsTheHeapThatBuffersAndLargeWritesLeave(long heapMib, int requestMib, long treeMib) {
        Limits limits = new Limits((requestMib << 20) - 1, 2000, 0, 0);

        assertThat(limits.treeBytesMax(heapMib << 20, 0, 0)).isEqualTo(treeMib << 20);
    }

    @ParameterizedTest
    @CsvSource({"16, 64, 868", "450, 0, 568", "0, 400, 768", "900, 900, 400"})
    void treeLeavesTheHeapThatRaisedLimitsTake(long clientMib, long budgetMib, long treeMib) {
        Limits limits = new Limits(Limits.REQUEST_BYTES, 2000, 0, 0);

        assertThat(limits.treeBytesMax(1200 << 20, clientMib << 20, budgetMib << 20))
                .isEqualTo(treeMib << 20);
    }
}
