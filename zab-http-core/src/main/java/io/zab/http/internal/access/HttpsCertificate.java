package io.zab.http.internal.access;

import io.zab.concurrent.RelayedLogger;
import io.zab.transport.netty.keys.ExpiryWarnings;
import io.zab.transport.netty.keys.HttpsFiles;
import io.zab.transport.netty.keys.KeyException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** A node's HTTPS certificate and key. Unusable files leave the previous keys in use. One thread reloads. */
final class HttpsCertificate {
    private static final Logger LOG = RelayedLogger.of(HttpsCertificate.class);

    private final Path chain;
    private final Path key;
    private String applied;
    private ExpiryWarnings expiryWarnings;
    private @Nullable String rejected;
    private volatile HttpsFiles.Keys keys;
    private volatile @Nullable String error;

    HttpsCertificate(Path chain, Path key) throws IOException {
        this.chain = chain;
        this.key = key;
        try {
            HttpsFiles files = HttpsFiles.read(chain, key);
            this.keys = files.parse();
            expiryWarnings = new ExpiryWarnings(keys.firstToExpire());
            this.applied = files.version();
            files.warnings().forEach(warning -> LOG.warn("{}", warning));
        } catch (KeyException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /** Loads changed files. It tries rejected ones again, because a certificate may not have been valid yet. */
    void reload() {
        String version = "unreadable";
        try {
            HttpsFiles files = HttpsFiles.read(chain, key);
            version = files.version();
            if (!version.equals(applied)) {
                keys = files.parse();
                expiryWarnings = new ExpiryWarnings(keys.firstToExpire());
                applied = version;
                LOG.info("reloaded the HTTPS certificate {}, which expires {}", chain, keys.expiry());
            }
            error = null;
            rejected = null;
        } catch (KeyException e) {
            error = e.getMessage() + ". The previous certificate stays in use";
            if (!version.equals(rejected)) {
                LOG.warn("{}", error);
            }
            rejected = version;
        }
        String warning = expiryWarnings.next(Instant.now());
        if (warning != null) {
            LOG.warn("HTTPS certificate file {}: {}", chain, warning);
        }
    }

    HttpsFiles.Keys keys() {
        return keys;
    }

    @Nullable
    String error() {
        return error;
    }
}
