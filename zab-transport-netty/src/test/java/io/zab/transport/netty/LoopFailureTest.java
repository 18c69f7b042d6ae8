package io.zab.transport.netty;

import static io.zab.transport.netty.HandshakeTest.hello;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.util.internal.ThreadExecutorMap;
import io.zab.testkit.transport.FreePorts;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class LoopFailureTest {
    private final CompletableFuture<Throwable> failure = new CompletableFuture<>();

    private NettyEndpoint open(NettyTransport transport) throws Exception {
        return (NettyEndpoint)
                transport.open(() -> hello(1), FreePorts.addresses(3), new ConnectionRefusedTest.Refusals() {
                    @Override
                    public void failed(Throwable cause) {
                        failure.complete(cause);
                    }
                });
    }

    @Test
    void errorInATimerIsReported() throws Exception {
        Error error = new OutOfMemoryError("expected by the test");
        try (NettyTransport transport = NettyTransport.builder().build()) {
            var _ = open(transport)
                    .schedule(
                            () -> {
                                throw error;
                            },
                            0,
                            SECONDS);

            assertThat(failure.get(60, SECONDS)).isSameAs(error);
        }
    }

    @Test
    void endOfTheEventLoopIsReported() throws Exception {
        try (NettyTransport transport = NettyTransport.builder().build()) {
            open(transport).execute(() -> {
                var _ = ThreadExecutorMap.currentExecutor().shutdownGracefully(0, 1, SECONDS);
            });

            assertThat(failure.get(60, SECONDS)).hasMessageContaining("network thread");
        }
    }

    @Test
    void closingIsNoFailure() throws Exception {
        try (NettyTransport transport = NettyTransport.builder().build()) {
            open(transport).close();
        }

        assertThat(failure).isNotDone();
    }
}
