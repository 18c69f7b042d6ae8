package io.zab.transport.netty;

import static io.zab.transport.netty.HandshakeTest.hello;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.testkit.transport.FreePorts;
import io.zab.transport.Endpoint;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class SenderTimerTest {
    @Test
    void onlyTheLatestTaskRunsAndItRunsOnTheSender() throws Exception {
        try (NettyTransport transport = NettyTransport.builder().build();
                Endpoint endpoint =
                        transport.open(() -> hello(1), FreePorts.addresses(3), new ConnectionRefusedTest.Refusals())) {
            List<String> replaced = new CopyOnWriteArrayList<>();
            CompletableFuture<Boolean> ranOnSender = new CompletableFuture<>();

            endpoint.runOnSender(() -> {
                Thread sender = Thread.currentThread();
                endpoint.setSenderTimer(() -> replaced.add("cancelled"), 1);
                endpoint.setSenderTimer(null, 0);
                endpoint.setSenderTimer(() -> replaced.add("replaced"), 1);
                endpoint.setSenderTimer(() -> ranOnSender.complete(Thread.currentThread() == sender), 1_000_000);
            });

            assertThat(ranOnSender.get(60, SECONDS)).isTrue();
            assertThat(replaced).isEmpty();
        }
    }
}
