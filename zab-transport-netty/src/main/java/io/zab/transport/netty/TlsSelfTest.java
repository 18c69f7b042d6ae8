package io.zab.transport.netty;

import io.zab.transport.Hello;
import io.zab.transport.netty.keys.Certificates;
import io.zab.transport.netty.keys.KeyException;
import io.zab.transport.netty.keys.PeerChain;
import io.zab.transport.netty.keys.TlsFailures;
import io.zab.transport.netty.keys.TlsKeys;
import java.nio.ByteBuffer;
import java.security.cert.X509Certificate;
import java.util.Comparator;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;

/**
 * Tests keys with an in-memory handshake of this node with itself. That checks the key, chain, dates, usage and name as
 * another node would, and loads the TLS classes before the first real handshake's timer starts.
 */
final class TlsSelfTest {
    private static final int BUFFER_BYTES = 128 << 10;

    /** Far more than the steps of any handshake. */
    private static final int STEPS_MAX = 200;

    private TlsSelfTest() {}

    /** Runs the test and returns the certificate of this node's chain that expires first. */
    static X509Certificate run(TlsKeys keys, Tls tls, Hello own) throws KeyException {
        String failed = tls.source().name() + " failed a test handshake: ";
        List<PeerChain> chains;
        try {
            chains = handshake(keys);
        } catch (SSLException | RuntimeException e) {
            throw new KeyException(failed + TlsFailures.inSelfTest(e));
        }
        for (PeerChain chain : chains) {
            String reason = chain.whyUnacceptable();
            if (reason == null) {
                reason = tls.identity().whyNot(chain.leaf(), own.cluster(), own);
            }
            if (reason != null) {
                throw new KeyException(failed + reason);
            }
        }
        return chains.stream()
                .map(PeerChain::firstToExpire)
                .min(Comparator.comparing(Certificates::notAfter))
                .orElseThrow();
    }

    /** Returns the chains that this node presents as a server and as a client. */
    private static List<PeerChain> handshake(TlsKeys keys) throws SSLException {
        SSLEngine client = keys.newEngine(true);
        SSLEngine server = keys.newEngine(false);
        ByteBuffer toServer = ByteBuffer.allocate(BUFFER_BYTES);
        ByteBuffer toClient = ByteBuffer.allocate(BUFFER_BYTES);
        ByteBuffer discarded = ByteBuffer.allocate(BUFFER_BYTES);
        client.beginHandshake();
        server.beginHandshake();
        for (int i = 0; i < STEPS_MAX; i++) {
            boolean clientDone = step(client, toClient, toServer, discarded);
            boolean serverDone = step(server, toServer, toClient, discarded);
            if (clientDone && serverDone) {
                return List.of(PeerChain.of(client), PeerChain.of(server));
            }
        }
        throw new SSLException("the handshake made no progress");
    }

    /** Advances one side, and returns whether its handshake was already complete. */
    private static boolean step(SSLEngine engine, ByteBuffer in, ByteBuffer out, ByteBuffer discarded)
            throws SSLException {
        HandshakeStatus status = engine.getHandshakeStatus();
        switch (status) {
            case NEED_TASK -> engine.getDelegatedTask().run();
            case NEED_WRAP -> engine.wrap(ByteBuffer.allocate(0), out);
            case NEED_UNWRAP, NEED_UNWRAP_AGAIN -> {
                engine.unwrap(in.flip(), discarded);
                in.compact();
            }
            case FINISHED, NOT_HANDSHAKING -> {}
        }
        return status == HandshakeStatus.NOT_HANDSHAKING;
    }
}
