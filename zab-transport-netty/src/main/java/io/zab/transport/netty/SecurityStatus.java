package io.zab.transport.netty;

import io.zab.PeerId;
import java.time.Instant;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** An immutable snapshot of a transport's TLS state, returned by {@link NettyTransport#security()}. */
public final class SecurityStatus {
    private final boolean tlsEnabled;
    private final boolean plaintextAllowed;
    private final @Nullable Instant certificateExpiry;
    private final @Nullable String lastReloadError;
    private final SortedSet<PeerId> plaintextLinks;

    SecurityStatus(
            boolean tlsEnabled,
            boolean plaintextAllowed,
            @Nullable Instant certificateExpiry,
            @Nullable String lastReloadError,
            SortedSet<PeerId> plaintextLinks) {
        this.tlsEnabled = tlsEnabled;
        this.plaintextAllowed = plaintextAllowed;
        this.certificateExpiry = certificateExpiry;
        this.lastReloadError = lastReloadError;
        this.plaintextLinks = Collections.unmodifiableSortedSet(new TreeSet<>(plaintextLinks));
    }

    /** Returns whether the transport was built with {@link NettyTransport.Builder#tls}. */
    public boolean tlsEnabled() {
        return tlsEnabled;
    }

    /** Returns whether the transport accepts unauthenticated connections, because it has no TLS or is migrating. */
    public boolean plaintextAllowed() {
        return plaintextAllowed;
    }

    /**
     * Returns when the certificate in use expires, or an intermediate certificate of its chain if that is earlier.
     * Returns null without TLS and while no node is open.
     */
    public @Nullable Instant certificateExpiry() {
        return certificateExpiry;
    }

    /** Returns why the latest keys could not be loaded, or null if the latest keys are in use. */
    public @Nullable String lastReloadError() {
        return lastReloadError;
    }

    /** Returns the peers whose current link is not encrypted. Without TLS, these are all connected peers. */
    public SortedSet<PeerId> plaintextLinks() {
        return plaintextLinks;
    }

    @Override
    public String toString() {
        return "SecurityStatus[tlsEnabled=" + tlsEnabled + ", plaintextAllowed=" + plaintextAllowed
                + ", certificateExpiry=" + certificateExpiry + ", lastReloadError=" + lastReloadError
                + ", plaintextLinks=" + plaintextLinks + "]";
    }
}
