package io.zab.transport.netty.keys;

import java.io.IOException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** Turns TLS errors into messages that tell the operator what to do. In them, "it" is the other side. */
public final class TlsFailures {
    /** The first byte of a TLS handshake record. */
    public static final int HANDSHAKE_RECORD = 0x16;

    /** The first byte of a TLS alert record. */
    public static final int ALERT_RECORD = 0x15;

    public static final String PLAINTEXT_CLIENT =
            "it connected without TLS, which this node requires. Set tls(...) there, or"
                    + " set allowPlaintext(true) here until every node has TLS";

    public static final String CLOSED_BEFORE_TLS =
            ". If that peer runs without TLS, set tls(...) there; until then this node needs allowPlaintext(true)";

    public static final String CLOSED_AFTER_TLS = ". That peer may have rejected this node's certificate; see its log";

    /** Sent instead of the reason, because the holder of the certificate is not known to be a member. */
    public static final String IDENTITY_REFUSAL =
            "the certificate is not valid for this peer id and cluster. The log of the"
                    + " refusing peer has the details";

    private static final int CAUSES_MAX = 16;

    private TlsFailures() {}

    /** Returns the explanation if a plaintext stream starts like TLS, or null. */
    public static @Nullable String inPlaintextStream(int firstFourBytes) {
        if ((firstFourBytes >>> 16 & 0xFF) != 3) {
            return null; // Every TLS record has the major version 3.
        }
        return switch (firstFourBytes >>> 24) {
            case HANDSHAKE_RECORD ->
                "it uses TLS, but this node does not. Set tls(...) here; until then the other side"
                        + " needs allowPlaintext(true)";
            case ALERT_RECORD ->
                "it requires TLS, but this node has none. Set tls(...) here, or set"
                        + " allowPlaintext(true) there until every node has TLS";
            default -> null;
        };
    }

    /** Returns whether TLS failed, as opposed to the socket. */
    public static boolean isTlsFailure(Throwable failure) {
        Throwable tls = find(failure, SSLException.class);
        // Netty wraps a socket error in an SSLException if it occurs while sending a handshake message.
        return tls != null && !(tls.getCause() instanceof IOException io && !(io instanceof SSLException));
    }

    /** Explains a failure on a connection. */
    public static String onConnection(Throwable failure) {
        String certificate = ofCertificate(failure);
        if (certificate != null) {
            return certificate;
        }
        String message = message(failure);
        String lower = message.toLowerCase(Locale.ROOT);
        if (lower.contains("not an ssl/tls record") || lower.contains("unrecognized ssl message")) {
            // Netty's message would quote the bytes.
            return "it sent bytes that are not TLS. Check the address, and any proxy between the nodes";
        }
        if (isProtocolMismatch(message)) {
            return "it does not offer TLS 1.3, which this node requires (" + message + ")";
        }
        if (lower.contains("received fatal alert")) {
            return lower.contains("certificate") || lower.contains("unknown_ca")
                    ? "it rejected this node's certificate (" + message + "). See its log"
                    : "it ended the TLS connection (" + message + "). See its log";
        }
        if (lower.contains("empty") && lower.contains("certificate chain")) {
            return "it presented no certificate. Give it a key and a certificate that this node trusts";
        }
        return "TLS failed: " + message;
    }

    /** Returns whether the message of a TLS failure says that the two sides share no version of TLS. */
    public static boolean isProtocolMismatch(String message) {
        String lower = message.toLowerCase(Locale.ROOT);
        return lower.contains("protocol_version") || (lower.contains("protocol") && lower.contains("tlsv1"));
    }

    /** Explains a failure of the {@code TlsSelfTest}. */
    public static String inSelfTest(Throwable failure) {
        String certificate = ofCertificate(failure);
        return certificate != null
                ? certificate
                : message(failure) + ". TLS 1.3 needs a private key, its certificate and a trusted authority. "
                        + PrivateKeys.supported();
    }

    private static @Nullable String ofCertificate(Throwable failure) {
        Throwable rejection = find(failure, PeerTrust.Rejection.class);
        if (rejection != null) {
            return rejection.getMessage();
        }
        // The remaining cases come from the trust manager of a supplied SSLContext.
        Throwable expired = find(failure, CertificateExpiredException.class);
        Throwable dates = expired != null ? expired : find(failure, CertificateNotYetValidException.class);
        if (dates != null) {
            return "the certificate " + (expired != null ? "has expired" : "is not yet valid") + " (" + message(dates)
                    + ")" + KeyException.LOCAL_TIME + Instant.now().truncatedTo(ChronoUnit.SECONDS)
                    + ". Renew it, or correct the clock";
        }
        Throwable other = find(failure, CertificateException.class);
        return other == null
                ? null
                : "the SSLContext does not trust the certificate (" + message(other)
                        + "). Check its trust store, and that the certificate allows serverAuth and clientAuth";
    }

    private static String message(Throwable failure) {
        Throwable tls = find(failure, SSLException.class);
        Throwable shown = tls == null ? failure : tls;
        return Certificates.text(shown.getMessage() == null ? shown.toString() : shown.getMessage());
    }

    private static @Nullable Throwable find(Throwable failure, Class<? extends Throwable> type) {
        Throwable cause = failure;
        for (int i = 0; cause != null && i < CAUSES_MAX; i++) {
            if (type.isInstance(cause)) {
                return cause;
            }
            cause = cause.getCause();
        }
        return null;
    }
}
