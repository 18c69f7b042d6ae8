package io.zab.transport.netty;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Limits the accepted connections that are not yet links. At a limit, the oldest connection without an accepted hello
 * is closed, since a real peer identifies itself at once. Confined to the event loop.
 *
 * <p>At level 2 the limits leave a slot for every observer. All of them connect at once when a voter restarts, perhaps
 * from one address, and with fewer slots they would keep closing each other's unfinished handshakes. A shared
 * port needs as many, because all groups of a peer call at once while only the first node of a process is open.
 */
final class PendingHandshakes {
    static final int TOTAL_MAX = 64;

    /** With TLS, the limit for unauthenticated connections from one address. It keeps one host from using all slots. */
    static final int PER_ADDRESS_MAX = 8;

    private final int totalMax;
    private final int perAddressMax;

    /** The source address of each handshake, oldest first. */
    private final Map<InboundHandshake, @Nullable InetAddress> pending = new LinkedHashMap<>();

    PendingHandshakes(boolean limitPerAddress, boolean manyCallers) {
        int further = manyCallers ? PeerConnectors.DIAL_ONLY_MAX : 0;
        this.totalMax = TOTAL_MAX + further;
        this.perAddressMax = limitPerAddress ? PER_ADDRESS_MAX + further : Integer.MAX_VALUE;
    }

    /** Frees a slot for a connection from {@code remote} if necessary, and returns whether there is one. */
    boolean makeRoom(@Nullable SocketAddress remote) {
        InetAddress host = host(remote);
        List<InboundHandshake> silent =
                pending.keySet().stream().filter(InboundHandshake::isSilent).toList();
        List<InboundHandshake> fromHost = silent.stream()
                .filter(handshake -> Objects.equals(pending.get(handshake), host))
                .toList();
        if (fromHost.size() >= perAddressMax) {
            fromHost.getFirst().evict();
        } else if (pending.size() >= totalMax && !silent.isEmpty()) {
            silent.getFirst().evict();
        }
        return pending.size() < totalMax;
    }

    void add(InboundHandshake handshake, @Nullable SocketAddress remote) {
        pending.put(handshake, host(remote));
    }

    void remove(InboundHandshake handshake) {
        pending.remove(handshake);
    }

    int size() {
        return pending.size();
    }

    private static @Nullable InetAddress host(@Nullable SocketAddress remote) {
        return remote instanceof InetSocketAddress address ? address.getAddress() : null;
    }
}
