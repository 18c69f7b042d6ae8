package io.zab.transport.netty.keys;

import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides when to warn that one certificate expires: once each at 30, 7 and 1 days before, and once after. There is no
 * warning before the last third of its lifetime, by which time a short-lived certificate is normally renewed.
 */
public final class ExpiryWarnings {
    private static final List<Duration> THRESHOLDS =
            List.of(Duration.ofDays(30), Duration.ofDays(7), Duration.ofDays(1), Duration.ZERO);

    private final X509Certificate certificate;
    private long thresholdsReported;

    public ExpiryWarnings(X509Certificate certificate) {
        this.certificate = certificate;
    }

    /** Returns the warning that is due at {@code now}, or null. */
    public @Nullable String next(Instant now) {
        Instant expiry = Certificates.notAfter(certificate);
        Duration left = Duration.between(now, expiry);
        Duration lifetime = Duration.between(Certificates.notBefore(certificate), expiry);
        long passed = THRESHOLDS.stream().filter(it -> left.compareTo(it) <= 0).count();
        if (passed <= thresholdsReported || left.compareTo(lifetime.dividedBy(3)) > 0) {
            return null;
        }
        thresholdsReported = passed;
        String name = "the certificate " + Certificates.subject(certificate);
        return passed == THRESHOLDS.size()
                ? name + " expired at " + expiry + ". Established connections stay up, but new ones fail. Renew it now"
                : name + " expires at " + expiry + ". Renew it; the node loads the new one without a restart";
    }
}
