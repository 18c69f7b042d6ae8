package io.zab.transport.netty;

import io.zab.testkit.transport.TransportConformance;
import io.zab.transport.Transport;
import java.nio.file.Path;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Runs the conformance suite over TLS with a shared key and the platform's default I/O. */
@ExtendWith(NoLeaks.class)
class TlsConformanceTest extends TransportConformance {
    private static final TestKey KEY = TestAuthority.selfSigned();

    @TempDir
    Path directory;

    @Override
    protected Transport transport(int id) {
        Path file = TestKey.write(directory.resolve("cluster.key"), KEY.keyPem() + KEY.chainPem());
        return NettyTransport.builder()
                .tls(Tls.sharedKey(file))
                .handshakeMillis(20_000)
                .build();
    }
}
