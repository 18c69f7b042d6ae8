package io.zab.transport.netty.keys;

import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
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
        return certificates.getFirst();
    }

    /**
     * Returns the certificate that expires first, on the path from the holder through the first valid issuer of each
     * certificate. The handshake cannot have used an invalid one. Roots do not count, because validation ignores their
     * dates.
     */
    public X509Certificate firstToExpire() {
        List<X509Certificate> path = new ArrayList<>(List.of(leaf()));
        for (int i = 0; i < path.size(); i++) {
            X509Certificate issued = path.get(i);
            certificates.stream()
                    .filter(issuer -> Certificates.namesAsIssuer(issued, issuer)
                            && Certificates.isCurrent(issuer, verified)
                            && !Certificates.isSelfIssued(issuer)
                            && !path.contains(issuer))
                    .findFirst()
                    .ifPresent(path::add);
        }
        return Collections.min(path, Comparator.comparing(Certificates::notAfter));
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
