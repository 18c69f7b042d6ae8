package io.zab.testkit.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class FreePortsTest {
    @Test
    void doesNotRepeatAPortThatItsCallerHasNotBoundYet() {
        assertThat(IntStream.range(0, 800).mapToObj(_ -> FreePorts.ports(1).get(0)))
                .doesNotHaveDuplicates();
    }

    @Test
    void twoProcessesGetDifferentPorts() throws IOException {
        try (PortBlock ofAnotherProcess = PortBlock.claim()) {
            assertThat(FreePorts.ports(800)).doesNotContainAnyElementsOf(ofAnotherProcess.take(800));
        }
    }

    @Test
    void skipsAPortThatIsInUse() throws IOException {
        try (PortBlock block = PortBlock.claim();
                ServerSocket used = new ServerSocket(block.take(1).get(0), 1, InetAddress.getLoopbackAddress())) {
            assertThat(IntStream.range(0, 1_000).mapToObj(_ -> block.take(1).get(0)))
                    .doesNotContain(used.getLocalPort());
        }
    }

    @Test
    void rejectsMorePortsThanABlockHas() {
        assertThatIllegalStateException()
                .isThrownBy(() -> FreePorts.ports(1_000))
                .withMessageContaining("of 1000 ports were free");
    }
}
