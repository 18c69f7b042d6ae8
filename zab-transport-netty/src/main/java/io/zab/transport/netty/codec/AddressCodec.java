package io.zab.transport.netty.codec;

import io.netty.util.NetUtil;
import io.zab.PeerAddress;
import io.zab.PeerId;
import io.zab.transport.netty.wire.Wire;
import java.net.InetAddress;
import java.util.Collection;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Converts announced addresses to and from their wire form. */
public final class AddressCodec {
    /** The most addresses in one frame. */
    static final int ADDRESSES_MAX = 64;

    /** A host name or an IP address. It appears in logs, so no other text is allowed. */
    private static final Pattern HOST = Pattern.compile("[A-Za-z0-9._:%-]{1,255}");

    private AddressCodec() {}

    /** Returns whether another peer could connect to {@code address}. A wildcard such as 0.0.0.0 names no host. */
    public static boolean isAnnounceable(PeerAddress address) {
        InetAddress literal = NetUtil.createInetAddressFromIpAddressString(address.host());
        return HOST.matcher(address.host()).matches() && (literal == null || !literal.isAnyLocalAddress());
    }

    /** Returns whether {@code address} is valid only on the machine that announces it. */
    public static boolean isLoopback(PeerAddress address) {
        InetAddress literal = NetUtil.createInetAddressFromIpAddressString(address.host());
        return literal == null ? address.host().equalsIgnoreCase("localhost") : literal.isLoopbackAddress();
    }

    /** Returns whether the host of {@code address} is an IP address. */
    public static boolean isLiteral(PeerAddress address) {
        return NetUtil.createInetAddressFromIpAddressString(address.host()) != null;
    }

    /** Returns whether the host of {@code address} is a name that peers may resolve differently. */
    public static boolean dependsOnDns(PeerAddress address) {
        return !isLiteral(address) && !isLoopback(address);
    }

    /** Returns an address whose host is {@code ip} in its canonical form. */
    public static PeerAddress literal(PeerId peer, InetAddress ip, int port) {
        return new PeerAddress(peer, NetUtil.toAddressString(ip), port);
    }

    /** Encodes the first {@link #ADDRESSES_MAX} addresses. */
    public static Wire.Frame encode(Collection<PeerAddress> addresses) {
        return Wire.Frame.newBuilder().setAddresses(list(addresses)).build();
    }

    /** Encodes the first {@link #ADDRESSES_MAX} hints in a frame that every version accepts. */
    public static Wire.Frame encodeHints(Collection<PeerAddress> hints) {
        return Wire.Frame.newBuilder()
                .setPong(Wire.Pong.newBuilder().setHints(list(hints)))
                .build();
    }

    private static Wire.Addresses list(Collection<PeerAddress> addresses) {
        Wire.Addresses.Builder out = Wire.Addresses.newBuilder();
        addresses.stream()
                .limit(ADDRESSES_MAX)
                .forEach(address -> out.addAddresses(Wire.Address.newBuilder()
                        .setPeer(address.peer().value())
                        .setHost(address.host())
                        .setPort(address.port())));
        return out.build();
    }

    public static SortedMap<PeerId, PeerAddress> decode(Wire.Addresses in) throws MalformedFrameException {
        if (in.getAddressesCount() > ADDRESSES_MAX) {
            throw new MalformedFrameException(
                    "A frame has " + in.getAddressesCount() + " addresses; at most " + ADDRESSES_MAX + " are allowed");
        }
        SortedMap<PeerId, PeerAddress> addresses = new TreeMap<>();
        for (Wire.Address address : in.getAddressesList()) {
            PeerId peer = ValueCodec.peer(address.getPeer());
            if (!HOST.matcher(address.getHost()).matches() || address.getPort() < 1 || address.getPort() > 65_535) {
                throw new MalformedFrameException("Peer " + peer + " is announced with the invalid address \""
                        + ValueCodec.text(address.getHost()) + ":" + Integer.toUnsignedString(address.getPort())
                        + "\"");
            }
            if (addresses.put(peer, new PeerAddress(peer, address.getHost(), address.getPort())) != null) {
                throw new MalformedFrameException("Peer " + peer + " is announced twice");
            }
        }
        return addresses;
    }
}
