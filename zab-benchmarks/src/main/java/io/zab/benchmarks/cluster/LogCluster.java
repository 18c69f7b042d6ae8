package io.zab.benchmarks.cluster;

import io.zab.Role;
import io.zab.ZabNode;
import io.zab.benchmarks.load.Waits;
import io.zab.transport.netty.NettyTransport;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The nodes of a {@link ZabCluster} with a {@link WriteCounter} instead of the recipes. Node 0 led at the start. */
public final class LogCluster implements AutoCloseable {
    private record Member(ZabNode node, WriteCounter counter) {}

    private final List<NettyTransport> transports = new ArrayList<>();
    private final List<Member> members = new ArrayList<>();

    private LogCluster() {}

    /** Starts the nodes and waits until each is ready. */
    public static LogCluster start(Path directory) throws Exception {
        LogCluster cluster = new LogCluster();
        try {
            String peers = ZabMember.freePeers();
            for (int id = 1; id <= Cluster.NODES; id++) {
                NettyTransport transport = ZabMember.transport(id, peers);
                cluster.transports.add(transport);
                WriteCounter counter = new WriteCounter();
                ZabNode node = ZabMember.builder(id, peers, directory, transport)
                        .stateMachine(counter)
                        .start();
                cluster.members.add(new Member(node, counter));
            }
            for (Member member : cluster.members) {
                member.node().awaitReady(Waits.LIMIT);
            }
            Waits.until("a zab node leads", () -> {
                Collections.rotate(cluster.members, 1);
                return cluster.members.getFirst().node().status().role() == Role.LEADING;
            });
            return cluster;
        } catch (Exception e) {
            cluster.close();
            throw e;
        }
    }

    /** Proposes a command at a node. */
    public CompletableFuture<?> propose(int node, byte[] command) {
        return members.get(node).node().propose(command);
    }

    /** Counts the commands that a node has applied, with a linearizable read. */
    public long applied(int node) throws Exception {
        Member member = members.get(node);
        return Waits.get(member.node().read(member.counter()::writes));
    }

    @Override
    public void close() {
        members.forEach(member -> member.node().close());
        transports.forEach(NettyTransport::close);
    }
}
