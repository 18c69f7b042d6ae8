package io.zab.transport.netty.keys;

import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;

/**
 * The certificates that the other side of a completed handshake presented.
 *
 * @param certificates the chain, starting with the holder's own certificate
 * @param verified when the handshake completed
 */
public record PeerChain(List<X509Certificate> certificates, Instant verified) {
    public static PeerChain of(SSLEngine engine) throws SSLPeerUnverifiedException {
        return new PeerChain(
                Certificates.x509(Arrays.asList(engine.getSession().getPeerCertificates())), Instant.now());
    }

    public X509Certificate leaf() {
        return certificates.get(0);
    }

    /** Returns the certificate that expires first. Roots do not count, because validation ignores their dates. */
    public X509Certificate firstToExpire() {
        return certificates.stream()
                .filter(certificate -> certificate.equals(leaf()) || !Certificates.isSelfIssued(certificate))
                .min(Comparator.comparing(Certificates::notAfter))
                .orElseThrow();
    }

    /**
     * Returns why the certificate is unacceptable although the handshake succeeded, or null. The JDK allows RSA keys of
     * 1024 bits, and checks no dates for a resumed session or a certificate that is trusted directly.
     */
    public @Nullable String whyUnacceptable() {
        String invalid = Certificates.whyNotCurrent(leaf(), verified);
        return invalid != null ? invalid : Certificates.whyWeak(leaf());
    }
}
