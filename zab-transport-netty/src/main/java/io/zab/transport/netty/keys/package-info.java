/**
 * Reads and checks the keys and certificates for TLS. Internal.
 *
 * <p>{@code KeySources} reads the files, and {@code TlsKeys} holds the result. {@code PeerTrust} checks a peer's
 * certificate chain, {@code PeerIdentity} matches it with the peer's id, and {@code TlsFailures} explains a failed
 * handshake.
 */
@NullMarked
package io.zab.transport.netty.keys;

import org.jspecify.annotations.NullMarked;
