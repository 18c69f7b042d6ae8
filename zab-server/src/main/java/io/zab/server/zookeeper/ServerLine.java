package io.zab.server.zookeeper;

import io.zab.PeerAddress;
import io.zab.PeerId;
import io.zab.server.zookeeper.Settings.Setting;
import java.net.InetSocketAddress;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * One {@code server.N} entry.
 *
 * @param serverId the N
 * @param address the first address, with the first of its two ports
 * @param multiple whether the entry has further addresses
 * @param client the unresolved address after the first semicolon, or null
 * @param secureClient the one after the second semicolon, which has TLS, or null
 */
record ServerLine(
        long serverId,
        PeerAddress address,
        boolean observer,
        boolean multiple,
        @Nullable InetSocketAddress client,
        @Nullable InetSocketAddress secureClient) {
    static final String ALL_INTERFACES = "0.0.0.0";

    /** Observers choose ids above this one. */
    private static final int MAPPED_ID_MAX = 32_767;

    private static final String HOST = "(\\[[0-9A-Fa-f:.]+(?:%[\\w.-]+)?]|[\\p{L}\\p{N}_.-]+)";

    /** Groups: the host, the port for peers and the role. */
    private static final Pattern PEER =
            Pattern.compile(HOST + ":(\\d{1,5})(?::\\d{1,5})?(?::(participant|observer))?", Pattern.CASE_INSENSITIVE);

    private static final Pattern CLIENT = Pattern.compile("(?:" + HOST + ":)?(\\d{1,5})");

    static ServerLine parse(Setting setting) {
        long serverId = Long.parseLong(setting.key().substring("server.".length()));
        String[] parts = setting.value().replaceAll("\\s*([:;|])\\s*", "$1").split(";", 3);
        String[] addresses = parts[0].split("\\|", -1);
        boolean observer = false;
        for (String address : addresses) {
            observer |=
                    "observer".equalsIgnoreCase(match(PEER, address, setting).group(3));
        }
        Matcher first = match(PEER, addresses[0], setting);
        PeerAddress address = new PeerAddress(
                new PeerId(nodeId(serverId)), withoutBrackets(first.group(1)), port(first.group(2), setting));
        return new ServerLine(
                serverId,
                address,
                observer,
                addresses.length > 1,
                client(parts, 1, setting),
                client(parts, 2, setting));
    }

    private static @Nullable InetSocketAddress client(String[] parts, int index, Setting setting) {
        if (index >= parts.length || parts[index].isEmpty()) {
            return null;
        }
        Matcher given = match(CLIENT, parts[index], setting);
        return InetSocketAddress.createUnresolved(
                given.group(1) == null ? ALL_INTERFACES : withoutBrackets(given.group(1)),
                port(given.group(2), setting));
    }

    /** Returns zab's id for a server. It does not depend on the other servers, so it survives a change of the list. */
    private static int nodeId(long serverId) {
        return serverId >= 1 && serverId <= PeerId.MAX
                ? (int) serverId
                : Math.floorMod(serverId - 1, MAPPED_ID_MAX) + 1;
    }

    static String withoutBrackets(String host) {
        return host.startsWith("[") && host.endsWith("]") ? host.substring(1, host.length() - 1) : host;
    }

    static boolean isWildcard(String host) {
        return host.equals(ALL_INTERFACES) || host.matches("[0:]*:[0:]*");
    }

    private static Matcher match(Pattern pattern, String text, Setting setting) {
        Matcher matcher = pattern.matcher(text);
        if (!matcher.matches()) {
            throw setting.invalid(
                    "use host:port:port[:participant|:observer][;[host:]clientPort][;[host:]secureClientPort],"
                            + " with an IPv6 address in brackets");
        }
        return matcher;
    }

    private static int port(String digits, Setting setting) {
        int port = Integer.parseInt(digits);
        if (port < 1 || port > ZooConfig.PORT_MAX) {
            throw setting.invalid("use ports from 1 to " + ZooConfig.PORT_MAX);
        }
        return port;
    }
}
