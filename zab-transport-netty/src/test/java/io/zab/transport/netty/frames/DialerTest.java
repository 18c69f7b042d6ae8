package io.zab.transport.netty.frames;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class DialerTest {
    private final CompletableFuture<Void> blocked = new CompletableFuture<>();
    private final CompletableFuture<Void> released = new CompletableFuture<>();
    private final FrameSocket.Listener blocksLoop = new FrameSocket.Listener() {
        @Override
        public void onFrame(byte[] frame) {}

        @Override
        public void onClosed(String reason) {
            blocked.complete(null);
            released.join();
        }
    };

    @Test
    void socketAwaitsItsProcessOnABusyLoopButNotAtAFrozenServer() throws Exception {
        try (ServerSocket frozen = new ServerSocket(0, 10, InetAddress.getByName("127.0.0.1"));
                Dialer dialer = new Dialer(
                        List.of(InetSocketAddress.createUnresolved("127.0.0.1", frozen.getLocalPort())), null)) {
            dialer.dial(1, blocksLoop).socket().close("the test has closed it");
            blocked.get(30, TimeUnit.SECONDS);
            FrameSocket socket = dialer.dial(1, blocksLoop).socket();
            boolean onBusyLoop = socket.awaitsProcess();
            released.complete(null);

            assertThat(onBusyLoop).isTrue();
            long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
            while (socket.awaitsProcess() && deadline - System.nanoTime() > 0) {
                Thread.onSpinWait();
            }
            assertThat(socket.awaitsProcess()).isFalse();
            socket.close("the test has ended");
        }
    }
}
