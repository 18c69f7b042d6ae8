package io.zab.benchmarks.peers;

import io.zab.benchmarks.cluster.Cluster;
import io.zab.benchmarks.cluster.Loopback;
import io.zab.benchmarks.support.Daemons;
import io.zab.benchmarks.support.NetworkDelay;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Starts three members of etcd. */
public final class EtcdServers {
    public static final String PROGRAM = "etcd";

    private EtcdServers() {}

    /** Starts them with the default settings, and returns the client ports. */
    static List<Integer> start(Daemons daemons) throws Exception {
        return start(daemons, Map.of(), List.of(PROGRAM));
    }

    /** Starts them with this program and its further options, and returns the client ports. */
    public static List<Integer> start(Daemons daemons, Map<String, String> variables, List<String> program)
            throws Exception {
        List<Integer> ports = Loopback.freePorts(2 * Cluster.NODES);
        List<Integer> clientPorts = ports.subList(0, Cluster.NODES);
        List<Integer> peerPorts = ports.subList(Cluster.NODES, ports.size());
        String members = IntStream.range(0, Cluster.NODES)
                .mapToObj(node -> name(node) + "=" + url(peerPorts.get(node)))
                .collect(Collectors.joining(","));
        for (int node = 0; node < Cluster.NODES; node++) {
            List<String> command = new ArrayList<>(program);
            command.addAll(List.of(
                    "--name=" + name(node),
                    "--data-dir=" + name(node),
                    "--listen-client-urls=" + url(clientPorts.get(node)),
                    "--advertise-client-urls=" + url(clientPorts.get(node)),
                    "--listen-peer-urls=" + url(NetworkDelay.bindPort(peerPorts.get(node))),
                    "--initial-advertise-peer-urls=" + url(peerPorts.get(node)),
                    "--initial-cluster=" + members));
            daemons.start(name(node), variables, command.toArray(String[]::new));
        }
        for (int port : clientPorts) {
            daemons.awaitPort(port);
        }
        return clientPorts;
    }

    private static String name(int node) {
        return "etcd-" + node;
    }

    public static String url(int port) {
        return "http://" + Loopback.HOST + ":" + port;
    }
}
