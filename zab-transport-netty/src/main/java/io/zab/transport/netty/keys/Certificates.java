package io.zab.transport.netty.keys;

import io.zab.transport.netty.codec.ValueCodec;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.cert.Certificate;
import java.security.cert.CertificateEncodingException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAKey;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Checks single certificates and describes them. Text from a certificate is untrusted: it is escaped and cut short. */
public final class Certificates {
    private static final int RSA_BITS_MIN = 2048;
    private static final int TEXT_CHARS_MAX = 160;

    private static final String SERVER_AUTH = "1.3.6.1.5.5.7.3.1";
    private static final String CLIENT_AUTH = "1.3.6.1.5.5.7.3.2";
    private static final String ANY_USAGE = "2.5.29.37.0";

    private Certificates() {}

    static List<X509Certificate> x509(Collection<? extends Certificate> certificates) {
        return certificates.stream().map(X509Certificate.class::cast).toList();
    }

    public static boolean isSelfIssued(X509Certificate certificate) {
        return certificate.getSubjectX500Principal().equals(certificate.getIssuerX500Principal());
    }

    public static Instant notBefore(X509Certificate certificate) {
        return certificate.getNotBefore().toInstant();
    }

    public static Instant notAfter(X509Certificate certificate) {
        return certificate.getNotAfter().toInstant();
    }

    static boolean isCurrent(X509Certificate certificate, Instant now) {
        return !now.isBefore(notBefore(certificate)) && !now.isAfter(notAfter(certificate));
    }

    /** Compares only the names, not the signature. */
    static boolean namesAsIssuer(X509Certificate certificate, X509Certificate issuer) {
        return certificate.getIssuerX500Principal().equals(issuer.getSubjectX500Principal());
    }

    /** Returns why the certificate's key is too weak, or null. */
    static @Nullable String whyWeak(X509Certificate certificate) {
        if (certificate.getPublicKey() instanceof RSAKey rsa && rsa.getModulus().bitLength() < RSA_BITS_MIN) {
            return "the RSA key of " + subject(certificate) + " has "
                    + rsa.getModulus().bitLength() + " bits, but at least " + RSA_BITS_MIN
                    + " are required. Create a new key and certificate";
        }
        return null;
    }

    /** Returns why the certificate is not valid at {@code now}, or null. */
    static @Nullable String whyNotCurrent(X509Certificate certificate, Instant now) {
        if (isCurrent(certificate, now)) {
            return null;
        }
        boolean expired = now.isAfter(notAfter(certificate));
        return "the certificate " + subject(certificate) + (expired ? " has expired" : " is not yet valid")
                + ": it is valid from " + notBefore(certificate) + " to " + notAfter(certificate)
                + KeyException.LOCAL_TIME + now.truncatedTo(ChronoUnit.SECONDS) + ". "
                + (expired ? "Renew it, or correct the clock" : "Wait until then, or correct the clock");
    }

    /** Returns why a node cannot use the certificate both to connect and to accept connections, or null. */
    static @Nullable String whyWrongUsage(X509Certificate certificate) {
        boolean[] keyUsage = certificate.getKeyUsage();
        if (keyUsage != null && !keyUsage[0]) {
            return "the key usage of the certificate " + subject(certificate)
                    + " lacks digitalSignature. Issue it with that usage";
        }
        List<String> usages;
        try {
            usages = certificate.getExtendedKeyUsage();
        } catch (CertificateParsingException _) {
            usages = List.of();
        }
        if (usages == null || usages.contains(ANY_USAGE) || usages.containsAll(List.of(SERVER_AUTH, CLIENT_AUTH))) {
            return null;
        }
        List<String> names = usages.stream()
                .map(usage -> switch (usage) {
                    case SERVER_AUTH -> "serverAuth";
                    case CLIENT_AUTH -> "clientAuth";
                    default -> usage;
                })
                .toList();
        return "the certificate " + subject(certificate) + " has the extended key usage " + text(names.toString())
                + ", but a node needs both serverAuth and clientAuth. Issue it with both";
    }

    public static String subject(X509Certificate certificate) {
        return '"' + text(certificate.getSubjectX500Principal().getName()) + '"';
    }

    public static String issuer(X509Certificate certificate) {
        return '"' + text(certificate.getIssuerX500Principal().getName()) + '"';
    }

    /** Returns the SHA-256 fingerprint as {@code openssl x509 -fingerprint -sha256} and keytool print it. */
    public static String fingerprint(X509Certificate certificate) {
        try {
            return sha256(certificate.getEncoded());
        } catch (CertificateEncodingException _) {
            return "unknown";
        }
    }

    static String sha256(byte[] bytes) {
        try {
            return HexFormat.ofDelimiter(":")
                    .withUpperCase()
                    .formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Every Java runtime has SHA-256", e);
        }
    }

    /** Makes text from a certificate safe for a log line. */
    static String text(String foreign) {
        return foreign.length() <= TEXT_CHARS_MAX
                ? ValueCodec.text(foreign)
                : ValueCodec.text(foreign.substring(0, TEXT_CHARS_MAX)) + "...";
    }
}
