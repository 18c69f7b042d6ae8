package io.zab.transport.netty;

import io.zab.PeerAddress;
import io.zab.PeerId;
import io.zab.transport.Hello;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * Decides whose connections a node accepts while it has no cluster id. Any cluster that once had this address may
 * connect, and its nodes' ids prove nothing. The node therefore trusts only what it has found by connecting to an
 * address itself. Confined to the event loop.
 */
final class CallerCheck {
    private final SortedMap<PeerId, PeerAddress> listed;

    /** The last hello found at each peer's address. */
    private final Map<PeerId, Hello> found = new HashMap<>();

    CallerCheck(SortedMap<PeerId, PeerAddress> listed) {
        this.listed = listed;
    }

    /** Records the hello that answered this node's own connection. */
    void onFound(Hello own, Hello theirs) {
        if (own.formation() == null) {
            found.put(theirs.peer(), theirs);
        } else {
            found.clear();
        }
    }

    /** Returns the entry of a peer in this node's list as {@code host:port}, or an empty string. */
    String listedAddress(PeerId peer) {
        PeerAddress address = listed.get(peer);
        return address == null ? "" : address.hostAndPort();
    }

    /**
     * Returns why the caller is refused for now, or null.
     *
     * @param address the caller's entry in its own list; empty once its cluster is bootstrapped
     */
    @Nullable
    String whyUnconfirmed(Hello own, Hello caller, String address) {
        // A dial-only peer never leads, so it cannot give this node an identity.
        if (own.formation() != null || !caller.listens() || isFound(caller)) {
            return null;
        }
        String expected = listedAddress(caller.peer());
        // Founders with equal lists need no connection in the other direction, which a firewall may block.
        if (!expected.isEmpty() && expected.equals(address)) {
            return null;
        }
        String start = "peer " + own.peer() + " is empty, so it accepts only a cluster that it finds at the addresses"
                + " in its own peers(...), and it ";
        String pin = caller.formation() == null
                ? ""
                : ". If it should join the caller's cluster, correct its peers(...), or set clusterId(\""
                        + caller.formation() + "\")";
        return start
                + (expected.isEmpty()
                        ? "does not list peer " + caller.peer()
                        : "has not found this process at " + expected)
                + pin;
    }

    private boolean isFound(Hello caller) {
        for (Hello hello : found.values()) {
            if (hello.opening().boot().equals(caller.opening().boot())
                    || caller.formation() != null && caller.formation().equals(hello.formation())) {
                return true;
            }
        }
        return false;
    }
}
