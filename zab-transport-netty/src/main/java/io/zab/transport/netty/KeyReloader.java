package io.zab.transport.netty;

import io.zab.StartException;
import io.zab.concurrent.RelayedLogger;
import io.zab.concurrent.Waiting;
import io.zab.transport.Hello;
import io.zab.transport.netty.keys.Certificates;
import io.zab.transport.netty.keys.ExpiryWarnings;
import io.zab.transport.netty.keys.KeyException;
import io.zab.transport.netty.keys.KeySource;
import io.zab.transport.netty.keys.PeerTrust;
import io.zab.transport.netty.keys.TlsKeys;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Holds one endpoint's current keys, and replaces them when their source changes. It polls on its own thread, so a slow
 * file system or supplier delays no handshake. Any thread may call the accessors.
 */
final class KeyReloader {
    private static final Logger LOG = RelayedLogger.of(NettyTransport.class);
    private static final long LOG_AGAIN_NANOS = TimeUnit.MINUTES.toNanos(10);

    record Loaded(Object version, TlsKeys keys, X509Certificate firstToExpire, long atNanos) {}

    private final Tls tls;
    private final Supplier<Hello> hello;
    private final String label;
    private final long intervalMillis;
    private final Consumer<PeerTrust> onTrustRemoved;
    private final Thread thread = new Thread(this::run, "zab-network-keys");

    private volatile Loaded current;
    private volatile @Nullable String error;
    private volatile boolean closed;

    // Confined to the thread, once it has started.
    private ExpiryWarnings expiryWarnings;
    private List<String> loggedWarnings = List.of();
    private String loggedError = "";
    private long loggedErrorNanos;

    /**
     * Loads and tests the first keys.
     *
     * @param onTrustRemoved called on the polling thread after a reload that removed a trusted certificate
     * @throws StartException if the keys are unusable
     */
    KeyReloader(Tls tls, Supplier<Hello> hello, long intervalMillis, Consumer<PeerTrust> onTrustRemoved) {
        this.tls = tls;
        this.hello = hello;
        this.label = LinkLog.label(hello.get());
        this.intervalMillis = intervalMillis;
        this.onTrustRemoved = onTrustRemoved;
        try {
            current = load(tls.source().reader().read());
        } catch (KeyException e) {
            throw new StartException(
                    "tls(...) is invalid: Peer " + hello.get().peer() + " cannot use TLS: " + e.getMessage());
        }
        expiryWarnings = new ExpiryWarnings(current.firstToExpire);
    }

    void start(Thread.UncaughtExceptionHandler onDeath) {
        LOG.info(
                "{}: using TLS 1.3 with {}, valid until {}", label, tls.source().name(), expiry());
        warnOfExpiry();
        thread.setDaemon(true);
        thread.setUncaughtExceptionHandler(onDeath);
        thread.start();
    }

    TlsKeys keys() {
        return current.keys;
    }

    Loaded loaded() {
        return current;
    }

    Instant expiry() {
        return Certificates.notAfter(current.firstToExpire);
    }

    @Nullable
    String error() {
        return error;
    }

    private Loaded load(KeySource.Contents contents) throws KeyException {
        long now = System.nanoTime();
        TlsKeys keys = contents.parser().parse();
        Loaded loaded = new Loaded(contents.version(), keys, TlsSelfTest.run(keys, tls, hello.get()), now);
        if (!contents.warnings().equals(loggedWarnings)) {
            loggedWarnings = contents.warnings();
            loggedWarnings.forEach(warning -> LOG.warn("{}: {}", label, warning));
        }
        return loaded;
    }

    private void run() {
        while (!closed) {
            try {
                Thread.sleep(intervalMillis);
                reload();
            } catch (InterruptedException _) {
                continue; // Only close() ends this thread, not an interrupt that a supplier has left behind.
            } catch (KeyException e) {
                onFailure(String.valueOf(e.getMessage()));
            } catch (Throwable e) {
                // The thread must survive, or the certificate in use would expire without a warning.
                onFailure(tls.source().name() + " could not be loaded: " + e);
            }
            warnOfExpiry();
        }
    }

    /** Unusable contents are tried again at each poll, because a certificate that is not yet valid becomes valid. */
    private void reload() throws KeyException, InterruptedException {
        KeySource.Contents contents = tls.source().reader().read();
        if (!contents.version().equals(current.version)) {
            if (current.keys.trust() != null && !isStable(contents)) {
                return;
            }
            replace(load(contents));
        }
        error = null;
        loggedError = "";
    }

    /** Reads the files again. A trust file that is being written may be well-formed and still lack an authority. */
    private boolean isStable(KeySource.Contents contents) throws KeyException, InterruptedException {
        Thread.sleep(intervalMillis / 10);
        return tls.source().reader().read().version().equals(contents.version());
    }

    private void replace(Loaded next) {
        Loaded old = current;
        current = next;
        PeerTrust trust = next.keys.trust();
        boolean renewed = !next.firstToExpire.equals(old.firstToExpire);
        if (renewed) {
            expiryWarnings = new ExpiryWarnings(next.firstToExpire);
        }
        // A supplier may create an equivalent context at every call.
        if (renewed || trust != null) {
            LOG.info("{}: reloaded {}, valid until {}", label, tls.source().name(), expiry());
        }
        if (trust != null && !trust.includes(Objects.requireNonNull(old.keys.trust()))) {
            onTrustRemoved.accept(trust);
        }
    }

    private void onFailure(String reason) {
        if (closed) {
            return; // The interrupt made a read fail.
        }
        // The local time in a message does not make it a new error.
        String kind = reason.replaceAll(Pattern.quote(KeyException.LOCAL_TIME) + "\\S+", "");
        long now = System.nanoTime();
        if (!kind.equals(loggedError) || now - loggedErrorNanos >= LOG_AGAIN_NANOS) {
            loggedError = kind;
            loggedErrorNanos = now;
            LOG.warn(
                    "{}: cannot reload the TLS keys: {}. The previous certificate stays in use and expires at {}",
                    label,
                    reason,
                    expiry());
        }
        error = reason;
    }

    private void warnOfExpiry() {
        String warning = expiryWarnings.next(Instant.now());
        if (warning != null) {
            LOG.warn("{}: in {}, {}", label, tls.source().name(), warning);
        }
    }

    /** Stops the thread and waits for it, at most until {@code untilNanos}. */
    void close(long untilNanos) {
        closed = true;
        thread.interrupt();
        if (!Waiting.forEnd(thread, untilNanos)) {
            LOG.warn("{}: reading the TLS keys continues after close(); {}", label, Waiting.at(thread));
        }
    }
}
