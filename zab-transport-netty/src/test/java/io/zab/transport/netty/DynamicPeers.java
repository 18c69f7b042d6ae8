package io.zab.transport.netty;

import io.zab.PeerAddress;
import io.zab.PeerId;
import io.zab.message.FormationId;
import io.zab.testkit.transport.SampleMessages;
import io.zab.testkit.transport.TestPeer;
import io.zab.transport.Hello;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Helpers for tests at feature level 2. */
final class DynamicPeers {
    static final int OBSERVER = 40_000;

    private static final FormationId CLUSTER_ID = new FormationId(Samples.uuid(1));

    private DynamicPeers() {}

    /** Returns the hello of a new process with a history. It is dial-only unless {@code listed} has its id. */
    static Hello listing(int id, int... listed) {
        Hello base = TlsPeers.helloOf(id);
        return new Hello(
                base.cluster(),
                SampleMessages.peers(listed),
                base.peer(),
                base.opening(),
                CLUSTER_ID,
                base.payloadBytesMax(),
                base.heartbeat(),
                base.followerTimeout());
    }

    static Hello listing(int id, PeerAddress... listed) {
        return listing(
                id,
                Arrays.stream(listed)
                        .mapToInt(address -> address.peer().value())
                        .toArray());
    }

    static NettyTransport.Builder plaintext() {
        return NettyTransport.builder().handshakeMillis(20_000);
    }

    /** Returns the ids for which a peer keeps a connector. */
    static List<Integer> connectors(TestPeer peer) {
        return onLoop(
                peer,
                endpoint -> endpoint.connectors().all().stream()
                        .map(connector -> connector.peer.value())
                        .toList());
    }

    static <T> T onLoop(TestPeer peer, Function<NettyEndpoint, T> query) {
        NettyEndpoint endpoint = (NettyEndpoint) peer.endpoint();
        return CompletableFuture.supplyAsync(() -> query.apply(endpoint), endpoint::execute)
                .orTimeout(20, TimeUnit.SECONDS)
                .join();
    }

    /** Returns an address for another id at the host and port of {@code place}. */
    static PeerAddress at(int id, PeerAddress place) {
        return new PeerAddress(PeerId.of(id), place.host(), place.port());
    }
}
