package io.zab.transport.netty;

import io.zab.transport.Hello;
import java.net.InetAddress;
import java.security.cert.X509Certificate;
import org.jspecify.annotations.Nullable;

/** Refuses inbound TLS connections that {@link Tls} would accept. It runs on network threads, and must not block. */
@FunctionalInterface
public interface CallerFilter {
    /** Returns the reason to refuse the caller, which only this node logs, or null. A refused peer tries again. */
    @Nullable
    String whyNot(X509Certificate certificate, Hello hello, InetAddress source);
}
