package io.zab;

/**
 * The network address of a node.
 *
 * <p>The host is resolved again for every connection attempt. A node is identified by its id, never by its address.
 *
 * @param peer the node's id
 * @param host a host name or IP address, without brackets
 * @param port the port, from 1 to 65535
 */
public record PeerAddress(PeerId peer, String host, int port) {
    public PeerAddress {
        if (host.isBlank()) {
            throw new IllegalArgumentException("The address of peer " + peer + " has no host");
        }
        if (port < 1 || port > 65_535) {
            throw new IllegalArgumentException("Port " + port + " of peer " + peer + " is outside 1..65535");
        }
    }

    /** Returns {@code host:port}, with brackets around an IPv6 address. */
    public String hostAndPort() {
        return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + port;
    }

    @Override
    public String toString() {
        return peer + "=" + hostAndPort();
    }
}
