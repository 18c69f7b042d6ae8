package io.zab.testkit.internal.exhaustive;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LinkGraphsTest {
    @ParameterizedTest
    @ValueSource(ints = {2, 3, 4, 5})
    @Tag("long")
    void electsALeaderExactlyIfItReachesAQuorum(int size) {
        LinkGraphs all = LinkGraphs.twoWay(size);
        assertThat(all.graphs()).isEqualTo(1 << size * (size - 1) / 2);
        assertThat(all.objections()).isEmpty();
    }

    /** {@code Exhaust} checks the 4,096 graphs of four peers. */
    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void oneWayLinksElectNoLeaderWithoutAQuorum(int size) {
        LinkGraphs all = LinkGraphs.oneWay(size);
        assertThat(all.graphs()).isEqualTo(1 << size * (size - 1));
        assertThat(all.objections()).isEmpty();
    }
}
