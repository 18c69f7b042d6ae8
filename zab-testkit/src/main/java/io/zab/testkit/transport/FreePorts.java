package io.zab.testkit.transport;

import io.zab.PeerAddress;
import io.zab.PeerId;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Finds free ports on the loopback interface. The ports lie below the ephemeral range, so that an outgoing connection
 * of a concurrent test cannot take one before it is used. Each process takes its ports from a block of its own, in turn,
 * so that concurrent test processes do not choose the same port.
 */
public final class FreePorts {
    /** Claimed until the process ends. */
    private static final PortBlock BLOCK = PortBlock.claim();

    private FreePorts() {}

    /** Returns loopback addresses with free ports for the peers 1 to {@code count}. */
    public static SortedMap<PeerId, PeerAddress> addresses(int count) {
        SortedMap<PeerId, PeerAddress> addresses = new TreeMap<>();
        for (int port : ports(count)) {
            PeerId peer = PeerId.of(addresses.size() + 1);
            addresses.put(peer, new PeerAddress(peer, "127.0.0.1", port));
        }
        return addresses;
    }

    /** Returns {@code count} distinct free ports. */
    public static List<Integer> ports(int count) {
        return BLOCK.take(count);
    }
}
