package io.zab.zookeeper.internal.runtime;

import static io.zab.zookeeper.internal.connection.ServerLog.LOG;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Tracks when the certificate of the secure port expires. It warns daily from 30 days before, but only in the last third
 * of the certificate's lifetime, by which time a short-lived one is normally renewed. Thread-safe.
 */
final class CertificateWatch {
    private static final int WARNING_DAYS = 30;

    private @Nullable SSLContext inspected;
    private volatile Optional<X509Certificate> firstToExpire = Optional.empty();
    private long daysReported = WARNING_DAYS;

    Optional<Instant> expiry() {
        return firstToExpire.map(certificate -> certificate.getNotAfter().toInstant());
    }

    @SuppressWarnings("ReferenceEquality") // another context may have other keys
    synchronized void check(SSLContext context, Instant now) {
        if (context != inspected) {
            inspected = context;
            Optional<X509Certificate> found = firstToExpire(presentedBy(context));
            if (!found.equals(firstToExpire)) {
                firstToExpire = found;
                daysReported = WARNING_DAYS;
            }
        }
        firstToExpire.ifPresent(certificate -> warnIfDue(certificate, now));
    }

    private void warnIfDue(X509Certificate certificate, Instant now) {
        Instant expiry = certificate.getNotAfter().toInstant();
        Duration left = Duration.between(now, expiry);
        Duration lifetime = Duration.between(certificate.getNotBefore().toInstant(), expiry);
        long days = Math.floorDiv(left.toSeconds(), Duration.ofDays(1).toSeconds());
        if (days < daysReported && left.compareTo(lifetime.dividedBy(3)) <= 0) {
            daysReported = days;
            LOG.warn(
                    "The certificate for ZooKeeper clients {} at {}. Renew it",
                    days < 0 ? "expired" : "expires",
                    expiry);
        }
    }

    /** Roots do not count, because validation ignores their dates. */
    private static Optional<X509Certificate> firstToExpire(Certificate @Nullable [] chain) {
        if (chain == null) {
            return Optional.empty();
        }
        Certificate leaf = chain[0];
        return Arrays.stream(chain)
                .map(X509Certificate.class::cast)
                .filter(it -> it.equals(leaf) || !it.getIssuerX500Principal().equals(it.getSubjectX500Principal()))
                .min(Comparator.comparing(X509Certificate::getNotAfter));
    }

    /** A context does not reveal its keys, so this starts a handshake in memory. */
    private static Certificate @Nullable [] presentedBy(SSLContext context) {
        try {
            SSLContext anonymous = SSLContext.getInstance("TLS");
            anonymous.init(new KeyManager[0], new TrustManager[0], null);
            SSLEngine client = anonymous.createSSLEngine();
            client.setUseClientMode(true);
            SSLEngine server = context.createSSLEngine();
            server.setUseClientMode(false);
            ByteBuffer hello = ByteBuffer.allocate(client.getSession().getPacketBufferSize());
            client.wrap(ByteBuffer.allocate(0), hello);
            server.unwrap(hello.flip(), ByteBuffer.allocate(hello.capacity()));
            for (Runnable task = server.getDelegatedTask(); task != null; task = server.getDelegatedTask()) {
                task.run();
            }
            SSLSession session = server.getHandshakeSession();
            return session == null ? null : session.getLocalCertificates();
        } catch (GeneralSecurityException | SSLException | RuntimeException e) {
            LOG.debug("Cannot find the certificate for ZooKeeper clients", e);
            return null;
        }
    }
}
