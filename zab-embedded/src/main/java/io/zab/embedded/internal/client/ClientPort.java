package io.zab.embedded.internal.client;

import io.zab.ZabNode;
import io.zab.concurrent.RelayedLogger;
import io.zab.recipes.Coordination;
import io.zab.recipes.internal.format.Link;
import io.zab.recipes.internal.node.RecipeNode;
import io.zab.recipes.internal.node.gateway.Gateway;
import io.zab.recipes.internal.node.gateway.Rights;
import io.zab.transport.netty.frames.FramePort;
import io.zab.transport.netty.frames.FrameSocket;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Serves a node's recipes to clients. Its limits follow the heap. Thread-safe. */
public final class ClientPort implements AutoCloseable {
    private static final Logger LOG = RelayedLogger.of(ClientPort.class);
    private static final long HEAP = Runtime.getRuntime().maxMemory();
    private static final int CONNECTIONS_MAX = (int) Math.min(20_000, HEAP / (128 << 10));
    private static final int PENDING_MAX = Math.min(4_096, CONNECTIONS_MAX / 2);

    /** The seconds without service after which the port refuses connections. Its own clients learn the cause before that. */
    private static final int UNSERVED_SWEEPS_MAX = 6;

    /** One version of the tokens. */
    public interface Tokens {
        /** Returns null unless the token is a client's. */
        @Nullable
        Rights clientRightsOf(String token);
    }

    private final Supplier<? extends Tokens> tokens;
    private final Gateway gateway;
    private final FramePort port;
    private final AtomicLong refused = new AtomicLong();

    /**
     * Opens the port of a node that has started.
     *
     * @param tls gives the keys for each new connection; null for plaintext
     * @param tokens returns another object when the tokens have changed
     */
    public ClientPort(
            ZabNode node,
            Coordination recipes,
            InetSocketAddress address,
            @Nullable Supplier<SSLContext> tls,
            Supplier<? extends Tokens> tokens)
            throws IOException {
        this.tokens = tokens;
        this.gateway = new Gateway(
                RecipeNode.of(recipes),
                () -> node.admin().clusterId(),
                token -> tokens.get().clientRightsOf(token),
                CONNECTIONS_MAX);
        this.port = new FramePort(address, tls, PENDING_MAX, new Acceptor());
        LOG.info(gateway.describeHeapPlan());
    }

    /** Returns the address with its actual port. */
    public InetSocketAddress address() {
        return port.address();
    }

    /** Returns the number of authenticated connections, without the standby ones. */
    public int connections() {
        return gateway.connectionsInUse();
    }

    public int connectionsMax() {
        return CONNECTIONS_MAX;
    }

    /** Returns how many connections have been refused for their token or settings, or closed for lack of capacity. */
    public long refused() {
        return refused.get() + gateway.evictions();
    }

    /** Closes all connections, so that the clients move to other servers. Call it before the node closes. Idempotent. */
    @Override
    public void close() {
        try {
            gateway.close();
        } finally {
            port.close();
        }
    }

    private final class Acceptor implements FramePort.Acceptor {
        private Tokens checked = tokens.get();
        private int unservedSweeps;

        @Override
        public FrameSocket.@Nullable Listener accept(FrameSocket socket, byte[] hello) {
            Gateway.Accepted accepted = gateway.accept(new SocketLink(socket.remoteAddress(), socket));
            accepted.onFrame(hello);
            if (accepted.rights() != null) {
                socket.limitFrames(Link.FRAME_BYTES_MAX);
                socket.watchBuffers(gateway::onBuffered);
                return SocketLink.listener(accepted);
            }
            refused.incrementAndGet();
            socket.close("it was refused");
            accepted.onClosed("it was refused");
            return null;
        }

        /** A balancer's TCP check then fails. Otherwise it would prefer this server, which has the fewest connections. */
        @Override
        public boolean wantsConnections() {
            return unservedSweeps < UNSERVED_SWEEPS_MAX;
        }

        private void checkServing() {
            boolean wanted = wantsConnections();
            unservedSweeps = gateway.checkServing() ? 0 : Math.min(unservedSweeps + 1, UNSERVED_SWEEPS_MAX);
            if (wanted && !wantsConnections()) {
                LOG.warn("The client port refuses new connections until this server has a quorum and can serve");
            } else if (!wanted && wantsConnections()) {
                LOG.info("The client port accepts connections again");
            }
        }

        @Override
        public void sweep() {
            checkServing();
            if (!checked.equals(tokens.get())) {
                checked = tokens.get();
                gateway.recheckTokens();
            }
        }
    }
}
