package io.zab.transport.netty.keys;

import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertPathBuilder;
import java.security.cert.CertStore;
import java.security.cert.CertificateException;
import java.security.cert.CollectionCertStoreParameters;
import java.security.cert.PKIXBuilderParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509CertSelector;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Decides which certificate chains this node trusts, and explains each rejection. The JDK validates a chain against
 * authorities; a shared key's certificate must equal one in the file. Thread-safe.
 */
public final class PeerTrust extends X509ExtendedTrustManager {
    /** A rejection whose message is written for the operator. */
    static final class Rejection extends CertificateException {
        private static final long serialVersionUID = 1;

        Rejection(String message) {
            super(message);
        }
    }

    private interface Validation {
        void run(X509ExtendedTrustManager jdk) throws CertificateException;
    }

    private final List<X509Certificate> trusted;
    private final String file;

    // Exactly one of these two is set.
    private final @Nullable X509ExtendedTrustManager authorities;
    private final @Nullable X509Certificate sharedCertificate;

    private PeerTrust(
            List<X509Certificate> trusted,
            KeyFile file,
            @Nullable X509ExtendedTrustManager authorities,
            @Nullable X509Certificate sharedCertificate) {
        this.trusted = trusted;
        this.file = file.toString();
        this.authorities = authorities;
        this.sharedCertificate = sharedCertificate;
    }

    /** Trusts the chains that lead to one of {@code trusted}. */
    public static PeerTrust authorities(List<X509Certificate> trusted, KeyFile file) throws KeyException {
        try {
            KeyStore store = KeyStore.getInstance("PKCS12");
            store.load(null, null);
            for (int i = 0; i < trusted.size(); i++) {
                store.setCertificateEntry("authority-" + i, trusted.get(i));
            }
            TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
            factory.init(store);
            return new PeerTrust(trusted, file, (X509ExtendedTrustManager) factory.getTrustManagers()[0], null);
        } catch (GeneralSecurityException | IOException e) {
            throw file.error("cannot be used: " + e + ". Check the security providers of this Java runtime");
        }
    }

    /** Trusts exactly the certificates of a shared key file, of which this node presents {@code own}. */
    static PeerTrust pinned(List<X509Certificate> trusted, X509Certificate own, KeyFile file) {
        return new PeerTrust(trusted, file, null, own);
    }

    /** Returns whether this trusts every certificate that {@code earlier} trusted. */
    public boolean includes(PeerTrust earlier) {
        return trusted.containsAll(earlier.trusted);
    }

    /** Returns whether this would have trusted {@code chain} at the time of an earlier handshake. */
    public boolean wouldHaveTrusted(List<X509Certificate> chain, Instant handshake) {
        if (authorities == null || trusted.contains(chain.getFirst())) {
            return trusted.contains(chain.getFirst());
        }
        try {
            X509CertSelector target = new X509CertSelector();
            target.setCertificate(chain.getFirst());
            PKIXBuilderParameters parameters = new PKIXBuilderParameters(
                    trusted.stream().map(it -> new TrustAnchor(it, null)).collect(Collectors.toSet()), target);
            parameters.addCertStore(CertStore.getInstance("Collection", new CollectionCertStoreParameters(chain)));
            parameters.setRevocationEnabled(false);
            parameters.setDate(Date.from(handshake));
            var _ = CertPathBuilder.getInstance("PKIX").build(parameters);
            return true;
        } catch (GeneralSecurityException _) {
            return false;
        }
    }

    private void check(X509Certificate[] chain, Validation validation) throws CertificateException {
        if (authorities != null) {
            try {
                validation.run(authorities);
            } catch (CertificateException e) {
                throw new Rejection(explain(chain, e));
            }
        } else if (!trusted.contains(chain[0])) {
            throw new Rejection("the shared keys differ: its certificate has the SHA-256 fingerprint "
                    + Certificates.fingerprint(chain[0]) + ", but " + file + " has "
                    + (sharedCertificate == null ? "none" : Certificates.fingerprint(sharedCertificate))
                    + ". Give every node the same file");
        }
    }

    private String explain(X509Certificate[] chain, CertificateException failure) {
        X509Certificate last = chain[chain.length - 1];
        boolean issuerKnown = false;
        for (X509Certificate certificate : chain) {
            issuerKnown |= trusted.stream()
                    .anyMatch(it -> it.getSubjectX500Principal().equals(certificate.getIssuerX500Principal()));
        }
        String untrusted = "the certificate " + Certificates.subject(chain[0]) + " is not trusted: ";
        if (!issuerKnown) {
            return untrusted + "its chain ends at the issuer " + Certificates.issuer(last) + ", which is not in " + file
                    + ". Trust that authority, or add the missing intermediate certificate to the chain";
        }
        for (X509Certificate certificate : chain) {
            String invalid = Certificates.whyNotCurrent(certificate, Instant.now());
            if (invalid != null && (certificate.equals(chain[0]) || !isRenewedIn(chain, certificate))) {
                return invalid;
            }
        }
        String usage = Certificates.whyWrongUsage(chain[0]);
        if (usage != null) {
            return usage;
        }
        return untrusted + "it fails validation against the issuer " + Certificates.issuer(last) + " in " + file + " ("
                + Certificates.text(String.valueOf(failure.getMessage()))
                + "). Check whether two authorities have that name, or issue the certificate again";
    }

    private static boolean isRenewedIn(X509Certificate[] chain, X509Certificate certificate) {
        return Stream.of(chain)
                .anyMatch(other -> other.getSubjectX500Principal().equals(certificate.getSubjectX500Principal())
                        && other.getPublicKey().equals(certificate.getPublicKey())
                        && Certificates.isCurrent(other, Instant.now()));
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        check(chain, jdk -> jdk.checkClientTrusted(chain, type, engine));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        check(chain, jdk -> jdk.checkServerTrusted(chain, type, engine));
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        check(chain, jdk -> jdk.checkClientTrusted(chain, type, socket));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        check(chain, jdk -> jdk.checkServerTrusted(chain, type, socket));
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
        check(chain, jdk -> jdk.checkClientTrusted(chain, type));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
        check(chain, jdk -> jdk.checkServerTrusted(chain, type));
    }

    /** Returns no issuers, so that the handshake does not list them to unauthenticated clients. */
    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return new X509Certificate[0];
    }
}
