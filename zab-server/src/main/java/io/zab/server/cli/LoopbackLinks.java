package io.zab.server.cli;

import io.zab.embedded.internal.Key;
import io.zab.embedded.internal.PropertyException;
import io.zab.embedded.internal.Values;
import io.zab.server.program.Terminal;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.stream.Stream;

/** Limits links that are plaintext only by default to this machine. */
final class LoopbackLinks {
    private LoopbackLinks() {}

    /**
     * Checks the hosts of the peers, and the one that this node binds.
     *
     * @param choice tells how to choose plaintext
     * @throws PropertyException if one of them is beyond loopback
     */
    static void require(Values values, List<String> hosts, String choice) {
        Stream.concat(values.text(Key.BIND_HOST).stream(), hosts.stream())
                .filter(host -> !isLoopback(host))
                .findFirst()
                .ifPresent(host -> {
                    throw new PropertyException("--shared-key is missing, and the peer address " + Terminal.escape(host)
                            + " is not a loopback address, so anyone who reaches it could read and change all data."
                            + " Give every node a key from keygen. To keep the links of a running cluster, or to"
                            + " choose links that are neither encrypted nor authenticated, " + choice);
                });
    }

    private static boolean isLoopback(String host) {
        try {
            return Stream.of(InetAddress.getAllByName(host)).allMatch(InetAddress::isLoopbackAddress);
        } catch (UnknownHostException _) {
            // The name of a peer that has not started yet often does not resolve.
            return false;
        }
    }
}
