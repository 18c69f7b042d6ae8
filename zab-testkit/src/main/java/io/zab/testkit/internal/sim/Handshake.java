package io.zab.testkit.internal.sim;

import io.zab.protocol.PeerSettings;
import io.zab.testkit.internal.invariant.peer.WatchedPeer;
import io.zab.testkit.internal.model.Model;
import io.zab.transport.Hello;
import org.jspecify.annotations.Nullable;

/** The transport's handshake between two simulated processes. */
public final class Handshake {
    private Handshake() {}

    /** Returns why the processes refuse to link, or null if they link. */
    public static @Nullable String refusal(SimProcess one, SimProcess other) {
        return Hello.whyNotLinked(hello(one), hello(other), level(one, other));
    }

    /** Reports a new link to the model and to the peer of {@code mine}. Must be called in a round of that peer. */
    public static void linkUp(Model model, WatchedPeer quorumPeers, long link, SimProcess mine, SimProcess theirs) {
        model.meets(mine.model(), theirs.sender(), theirs.opening());
        PeerSettings settings = theirs.settings();
        quorumPeers.linkUp(settings.self(), link, theirs.opening(), level(mine, theirs), settings.voters());
        quorumPeers.peer().payloadLimit().onRequest(settings.self(), link, settings.payloadBytesMax());
        if (theirs.wantsCommittedBatches()) {
            quorumPeers.peer().allowCommittedBatches(settings.self(), link);
        }
    }

    private static int level(SimProcess one, SimProcess other) {
        return Math.min(one.settings().level(), other.settings().level());
    }

    private static Hello hello(SimProcess process) {
        PeerSettings settings = process.settings();
        return new Hello(
                "simulated",
                settings.voters(),
                settings.self(),
                process.opening(),
                process.formation(),
                settings.payloadBytesMax(),
                settings.timings().heartbeat(),
                settings.timings().followerTimeout());
    }
}
