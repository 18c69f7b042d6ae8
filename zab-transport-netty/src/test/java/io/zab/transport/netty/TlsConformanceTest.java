package io.zab.transport.netty;

import io.zab.testkit.transport.TransportConformance;
import io.zab.transport.Transport;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the conformance suite over TLS with each source of keys. Peer 2 uses NIO; the others use epoll on Linux. The CI
 * size uses only the shared key here, and PEM files in {@link LibraryVersionsTest}.
 */
@Tag("long")
@ExtendWith(NoLeaks.class)
class TlsConformanceTest {
    private static final TestAuthority AUTHORITY = new TestAuthority("authority");

    /** One test changes a peer's cluster, so the certificate is valid in both. */
    private static TestKey key(int id) {
        return AUTHORITY
                .requestFor(id)
                .uris("zab://test/" + id, "zab://other/" + id)
                .issue();
    }

    abstract static class OverTls extends TransportConformance {
        @TempDir
        Path directory;

        abstract Tls tls(int id, Path own);

        @Override
        protected Transport transport(int id) {
            return NettyTransport.builder()
                    .tls(tls(id, directory.resolve("peer-" + id)))
                    .epoll(id != 2)
                    .handshakeMillis(20_000)
                    .build();
        }
    }

    @Nested
    class WithSharedKey extends OverTls {
        private final TestKey key = TestAuthority.selfSigned();

        @Override
        Tls tls(int id, Path own) {
            return Tls.sharedKey(TestKey.write(own, key.keyPem() + key.chainPem()));
        }
    }

    @Nested
    @DisabledIfSystemProperty(named = "zab.long.size", matches = "ci")
    class WithPem extends OverTls {
        @Override
        Tls tls(int id, Path own) {
            return key(id).writePem(own, AUTHORITY);
        }
    }

    @Nested
    @DisabledIfSystemProperty(named = "zab.long.size", matches = "ci")
    class WithPkcs12 extends OverTls {
        private final Map<Integer, Tls> written = new HashMap<>();

        @Override
        Tls tls(int id, Path own) {
            return written.computeIfAbsent(id, _ -> key(id).writePkcs12(own, AUTHORITY));
        }
    }

    @Nested
    @DisabledIfSystemProperty(named = "zab.long.size", matches = "ci")
    class WithContext extends OverTls {
        @Override
        Tls tls(int id, Path own) {
            SSLContext context = key(id).context(AUTHORITY);
            return Tls.context(() -> context);
        }
    }
}
