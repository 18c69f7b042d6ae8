package io.zab.transport.netty.keys;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.transport.netty.TestAuthority;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ExpiryWarningsTest {
    private static X509Certificate certificate(Duration lifetime) {
        return new TestAuthority("authority")
                .requestFor(1)
                .valid(Duration.ZERO, lifetime)
                .issue()
                .certificate();
    }

    /** Polls every hour, and returns how many hours before the expiry each warning came. */
    private static List<Long> warningHours(Duration lifetime) {
        X509Certificate certificate = certificate(lifetime);
        ExpiryWarnings warnings = new ExpiryWarnings(certificate);
        List<Long> hours = new ArrayList<>();
        for (long left = lifetime.toHours(); left > -48; left--) {
            if (warnings.next(Certificates.notAfter(certificate).minus(Duration.ofHours(left))) != null) {
                hours.add(left);
            }
        }
        return hours;
    }

    @Test
    void warnsOnceAt30And7And1DaysAndAtExpiry() {
        assertThat(warningHours(Duration.ofDays(365))).containsExactly(30 * 24L, 7 * 24L, 24L, 0L);
    }

    @Test
    void warnsOfAShortLivedCertificateOnlyInItsLastThird() {
        assertThat(warningHours(Duration.ofDays(30))).containsExactly(10 * 24L, 7 * 24L, 24L, 0L);
        assertThat(warningHours(Duration.ofDays(1))).containsExactly(8L, 0L);
    }

    @Test
    void saysThatLinksOutliveAnExpiredCertificate() {
        X509Certificate certificate = certificate(Duration.ofDays(1));
        Instant expiry = Certificates.notAfter(certificate);

        assertThat(new ExpiryWarnings(certificate).next(expiry.plusSeconds(1)))
                .contains("\"CN=node-1\" expired at " + expiry, "new ones fail");
    }
}
