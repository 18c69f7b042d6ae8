package io.zab.transport.netty.keys;

import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the chain that a node presents from a file that may also hold earlier and later versions of its certificates.
 * The TLS handshake still validates the result.
 */
final class ChainChoice {
    /** Recent Java runtimes refuse a longer chain from a client. */
    private static final int LENGTH_MAX = 8;

    private static final String ALTERNATIVE_NAMES = "2.5.29.17";

    private final List<X509Certificate> all;
    private final List<X509Certificate> trusted;
    private final Instant now;

    /** The certificates that are valid now, the one that expires last first. */
    private final List<X509Certificate> current;

    ChainChoice(List<X509Certificate> all, List<X509Certificate> trusted, Instant now) {
        this.all = all;
        this.trusted = trusted;
        this.now = now;
        this.current = all.stream()
                .filter(it -> Certificates.isCurrent(it, now))
                .sorted(Comparator.comparing(Certificates::notAfter).reversed())
                .toList();
    }

    /**
     * Returns the trusted path that stays valid longest, followed by other valid issuers, which a node with another
     * trust file may need. Without such a path it returns a chain from which the handshake can tell what is wrong.
     *
     * @param leaves the certificates for the node's key, in the order of the file; at least one
     */
    List<X509Certificate> forAuthorities(List<X509Certificate> leaves) {
        X509Certificate first = firstUsable(leaves);
        List<X509Certificate> path = longestLivedPath(leaves.stream()
                .filter(leaf -> isUsable(leaf) && hasSameNames(leaf, first))
                .toList());
        return path == null
                ? withIssuers(List.of(first), all, Certificates::namesAsIssuer)
                : withIssuers(path, current, ChainChoice::isSignedBy);
    }

    /** Returns the first valid certificate. A later one may not have reached the files of the other nodes yet. */
    List<X509Certificate> forSharedKey(List<X509Certificate> leaves) {
        return withIssuers(List.of(firstUsable(leaves)), current, ChainChoice::isSignedBy);
    }

    /** If none is usable, returns the newest, so that the error is about the one that the operator added last. */
    private X509Certificate firstUsable(List<X509Certificate> leaves) {
        return leaves.stream()
                .filter(this::isUsable)
                .findFirst()
                .orElseGet(() -> leaves.stream()
                        .max(Comparator.comparing(Certificates::notAfter))
                        .orElseThrow());
    }

    private boolean isUsable(X509Certificate leaf) {
        return Certificates.isCurrent(leaf, now) && Certificates.whyWrongUsage(leaf) == null;
    }

    /** A certificate for the same key but for other names is not a renewal. */
    private static boolean hasSameNames(X509Certificate one, X509Certificate other) {
        return Arrays.equals(one.getExtensionValue(ALTERNATIVE_NAMES), other.getExtensionValue(ALTERNATIVE_NAMES));
    }

    /** Extends the path that expires last first, so the first one to reach an authority is the best. */
    private @Nullable List<X509Certificate> longestLivedPath(List<X509Certificate> leaves) {
        PriorityQueue<List<X509Certificate>> paths = new PriorityQueue<>(
                Comparator.comparing(ChainChoice::expiry).reversed().thenComparing(List::size));
        leaves.forEach(leaf -> paths.add(List.of(leaf)));
        Set<X509Certificate> reached = new HashSet<>(leaves);
        while (!paths.isEmpty()) {
            List<X509Certificate> path = paths.remove();
            X509Certificate last = path.getLast();
            if (trusted.contains(last) || trusted.stream().anyMatch(authority -> isSignedBy(last, authority))) {
                return path;
            }
            for (X509Certificate issuer : current) {
                if (!reached.contains(issuer) && isSignedBy(last, issuer)) {
                    reached.add(issuer);
                    paths.add(Stream.concat(path.stream(), Stream.of(issuer)).toList());
                }
            }
        }
        return null;
    }

    private static Instant expiry(List<X509Certificate> path) {
        return path.stream()
                .map(Certificates::notAfter)
                .min(Comparator.naturalOrder())
                .orElseThrow();
    }

    private static List<X509Certificate> withIssuers(
            List<X509Certificate> path,
            List<X509Certificate> candidates,
            BiPredicate<X509Certificate, X509Certificate> isIssuedBy) {
        List<X509Certificate> chain = new ArrayList<>(path);
        for (int i = 0; i < chain.size() && !Certificates.isSelfIssued(path.getFirst()); i++) {
            for (X509Certificate candidate : candidates) {
                if (chain.size() < LENGTH_MAX
                        && !chain.contains(candidate)
                        && isIssuedBy.test(chain.get(i), candidate)) {
                    chain.add(candidate);
                }
            }
        }
        return List.copyOf(chain);
    }

    private static boolean isSignedBy(X509Certificate certificate, X509Certificate issuer) {
        if (!Certificates.namesAsIssuer(certificate, issuer)) {
            return false;
        }
        try {
            certificate.verify(issuer.getPublicKey());
            return true;
        } catch (GeneralSecurityException _) {
            return false;
        }
    }
}
