package io.zab.benchmarks.cluster;

import io.zab.PeerId;
import io.zab.Role;
import io.zab.ZabNode;
import io.zab.ZabNodeBuilder;
import io.zab.benchmarks.load.Waits;
import io.zab.benchmarks.support.NetworkDelay;
import io.zab.recipes.Coordination;
import io.zab.recipes.CoordinationOptions;
import io.zab.recipes.Hold;
import io.zab.recipes.lock.FencedLock;
import io.zab.transport.netty.NettyTransport;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** One zab node with the recipes, its own transport and the default settings. */
public final class ZabMember implements AutoCloseable {
    private static final String CLUSTER = "benchmark";

    private final NettyTransport transport;
    private final Coordination recipes;
    private final ZabNode node;

    /** Starts the node with this id, from 1, in a subdirectory of {@code directory}. */
    public ZabMember(int id, String peers, Path directory, CoordinationOptions options) {
        transport = transport(id, peers);
        recipes = Coordination.create(options);
        try {
            node = builder(id, peers, directory, transport)
                    .mount(recipes.mount())
                    .start();
        } catch (RuntimeException e) {
            transport.close();
            throw e;
        }
    }

    /** Returns the settings of a node, without its state machine. */
    static ZabNodeBuilder builder(int id, String peers, Path directory, NettyTransport transport) {
        return ZabNode.builder()
                .cluster(CLUSTER)
                .id(id)
                .peers(peers)
                .dataDir(directory.resolve("zab-" + id))
                .transport(transport);
    }

    /** Returns the transport of a voter, which listens behind the {@link NetworkDelay}. */
    static NettyTransport transport(int id, String peers) {
        String address = peers.split(",", -1)[id - 1];
        return listeningAt(Integer.parseInt(address.substring(address.indexOf(':') + 1)))
                .build();
    }

    /** Returns the settings of a transport that other nodes reach at this port. */
    public static NettyTransport.Builder listeningAt(int port) {
        return NettyTransport.builder().bindPort(NetworkDelay.bindPort(port));
    }

    /** Returns a list of three peers on free loopback ports. */
    public static String freePeers() throws IOException {
        return peers(Loopback.freePorts(Cluster.NODES));
    }

    /** Returns a list of peers on these loopback ports, with ids from 1. */
    public static String peers(List<Integer> ports) {
        return peers(Collections.nCopies(ports.size(), Loopback.HOST), ports);
    }

    /** Returns a list of peers with these hosts and ports, with ids from 1. */
    public static String peers(List<String> hosts, List<Integer> ports) {
        return IntStream.range(0, ports.size())
                .mapToObj(i -> (i + 1) + "=" + hosts.get(i) + ":" + ports.get(i))
                .collect(Collectors.joining(","));
    }

    /** Waits until the recipes are active and this node has a session. */
    public void awaitSession() throws Exception {
        node.awaitReady(Waits.LIMIT);
        Waits.get(Waits.get(recipes.lock("ready").acquire()).release());
    }

    public Coordination recipes() {
        return recipes;
    }

    public ZabNode node() {
        return node;
    }

    public boolean isLeader() {
        return node.status().role() == Role.LEADING;
    }

    /** Transfers the leadership to {@code target}, if this node has it. */
    public void yieldTo(PeerId target) throws Exception {
        if (isLeader()) {
            Waits.get(node.transferLeadership(target));
        }
    }

    /** Returns a new handle of a lock. */
    public Cluster.Mutex mutex(String name) {
        return mutex(recipes, name);
    }

    static Cluster.Mutex mutex(Coordination recipes, String name) {
        FencedLock lock = recipes.lock(name);
        return new Cluster.Mutex() {
            private @Nullable Hold hold;

            @Override
            public void lock() throws InterruptedException {
                hold = lock.acquireBlocking();
            }

            @Override
            public void unlock() throws Exception {
                Hold held = Objects.requireNonNull(hold);
                // The release of a lost hold completes without a commit, so it must not count.
                if (!held.isValid()) {
                    throw new IllegalStateException("The hold of lock " + name + " was lost");
                }
                Waits.get(held.release());
            }
        };
    }

    @Override
    public void close() {
        node.close();
        transport.close();
    }
}
