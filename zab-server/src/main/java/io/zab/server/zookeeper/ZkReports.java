package io.zab.server.zookeeper;

import io.zab.http.internal.page.ZkReport;
import io.zab.http.internal.page.ZkReport.Client;
import io.zab.zookeeper.ZkConnection;
import io.zab.zookeeper.ZkServer;
import io.zab.zookeeper.ZkStatus;
import java.net.InetSocketAddress;
import java.util.Comparator;

/** Describes a ZooKeeper server for the page. */
public final class ZkReports {
    private static final int CLIENTS_MAX = 20;

    private ZkReports() {}

    public static ZkReport of(ZkServer server) {
        ZkStatus status = server.status();
        return new ZkReport(
                status.serving(),
                status.nodes(),
                status.ephemeralNodes(),
                status.treeBytes(),
                status.sessions(),
                status.localSessions(),
                status.connections(),
                status.watches(),
                status.watchedPaths(),
                server.connections().stream()
                        .sorted(Comparator.comparingInt(ZkConnection::watches).reversed())
                        .limit(CLIENTS_MAX)
                        .map(ZkReports::client)
                        .toList());
    }

    private static Client client(ZkConnection connection) {
        InetSocketAddress address = connection.address();
        String host = address.getAddress().getHostAddress();
        return new Client(
                connection.session() == 0 ? "" : "0x" + Long.toHexString(connection.session()),
                (host.contains(":") ? "[" + host + "]" : host) + ":" + address.getPort(),
                connection.secure(),
                connection.timeout().toMillis(),
                connection.established().toEpochMilli(),
                connection.watches(),
                connection.packetsReceived());
    }
}
