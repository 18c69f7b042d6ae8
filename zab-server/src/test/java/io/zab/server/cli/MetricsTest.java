package io.zab.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.zab.Storage;
import io.zab.ZabNode;
import io.zab.micrometer.TlsMetrics;
import io.zab.recipes.Coordination;
import io.zab.testkit.transport.FreePorts;
import io.zab.transport.netty.NettyTransport;
import io.zab.transport.netty.Tls;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the metrics of TLS, which need real sockets. */
@Timeout(180)
@Tag("integration")
class MetricsTest {
    @TempDir
    Path directory;

    @Test
    void certificateExpiryIsAUnixTimeWhileTheNodeIsOpen() throws Exception {
        Path key = directory.resolve("cluster.key");
        Tls.createSharedKey(key);
        MeterRegistry registry = new SimpleMeterRegistry();
        try (NettyTransport transport =
                NettyTransport.builder().tls(Tls.sharedKey(key)).build()) {
            try (ZabNode node = ZabNode.builder()
                    .id(1)
                    .peers("1=127.0.0.1:" + FreePorts.ports(1).get(0))
                    .storage(Storage.inMemory())
                    .transport(transport)
                    .mount(Coordination.create().mount())
                    .start()) {
                new TlsMetrics(node, transport).bindTo(registry);

                assertThat(Instant.ofEpochSecond((long) registry.get("zab.tls.certificate.expiry")
                                .gauge()
                                .value()))
                        .isEqualTo(transport.security().certificateExpiry())
                        .isAfter(Instant.now());
                assertThat(registry.get("zab.tls.reload.failed").gauge().value())
                        .isZero();
            }
            assertThat(registry.get("zab.tls.certificate.expiry").gauge().value())
                    .isNaN();
        }
    }
}
