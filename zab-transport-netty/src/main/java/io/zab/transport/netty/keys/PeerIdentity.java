package io.zab.transport.netty.keys;

import io.zab.PeerId;
import io.zab.transport.Hello;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/** The rule that binds a trusted certificate to a cluster and a peer id. */
public final class PeerIdentity {
    /**
     * Requires exactly one URI name for the cluster, {@code zab://<cluster>/<id>}. A dial-only peer may have
     * {@code zab://<cluster>/observer} instead.
     */
    public static final PeerIdentity URI_NAME = new PeerIdentity(null);

    /** Accepts any id, for a shared key. */
    public static final PeerIdentity ANY = new PeerIdentity((_, _) -> true);

    /** The tag of a URI among the subject alternative names. */
    private static final Integer URI_TAG = 6;

    private final @Nullable BiPredicate<X509Certificate, Hello> check;

    private PeerIdentity(@Nullable BiPredicate<X509Certificate, Hello> check) {
        this.check = check;
    }

    public static PeerIdentity custom(BiPredicate<X509Certificate, Hello> check) {
        return new PeerIdentity(check);
    }

    /** Returns why the holder cannot be the listening {@code peer}, or null if it can or the rule needs its hello. */
    public @Nullable String whyNot(X509Certificate certificate, String cluster, PeerId peer) {
        return check == null ? whyNotNamed(certificate, cluster, peer, true) : null;
    }

    private static @Nullable String whyNotNamed(
            X509Certificate certificate, String cluster, PeerId peer, boolean listens) {
        String prefix = "zab://" + cluster + "/";
        String own = prefix + peer.value();
        String observer = prefix + "observer";
        List<String> names = uriNames(certificate);
        List<String> inCluster =
                names.stream().filter(name -> name.startsWith(prefix)).toList();
        if (inCluster.equals(List.of(own)) || (!listens && inCluster.equals(List.of(observer)))) {
            return null;
        }
        return "the certificate " + Certificates.subject(certificate) + " must have the URI name "
                + (listens ? own : observer + " or " + own) + " and no other for this cluster, but has "
                + (names.isEmpty() ? "no URI name" : Certificates.text(String.join(", ", names)))
                + (listens && inCluster.contains(observer) ? ", which only a node with observer() may use" : "")
                + ". Use that peer's own certificate, issue one with subjectAltName=URI:" + (listens ? own : observer)
                + ", or set another rule with Tls.withIdentity(...)";
    }

    /** Returns why the holder may not send {@code hello} to a node of {@code cluster}, or null. */
    public @Nullable String whyNot(X509Certificate certificate, String cluster, Hello hello) {
        if (check == null) {
            return whyNotNamed(certificate, cluster, hello.peer(), hello.listens());
        }
        String outcome;
        try {
            if (check.test(certificate, hello)) {
                return null;
            }
            outcome = "rejected";
        } catch (RuntimeException e) {
            outcome = "threw " + Certificates.text(e.toString()) + " for";
        }
        return "the check of Tls.withIdentity(...) " + outcome + " the certificate " + Certificates.subject(certificate)
                + " as peer " + hello.peer() + " of cluster \"" + hello.cluster()
                + "\". Use that peer's own certificate, or correct the check";
    }

    private static List<String> uriNames(X509Certificate certificate) {
        Collection<List<?>> names;
        try {
            names = certificate.getSubjectAlternativeNames();
        } catch (CertificateParsingException _) {
            return List.of();
        }
        return names == null
                ? List.of()
                : names.stream()
                        .filter(name -> URI_TAG.equals(name.get(0)))
                        .map(name -> String.valueOf(name.get(1)))
                        .toList();
    }
}
