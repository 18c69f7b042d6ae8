package io.zab.benchmarks.cluster;

import io.zab.benchmarks.load.Waits;
import io.zab.benchmarks.support.NetworkDelay;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;
import java.util.function.IntUnaryOperator;
import java.util.stream.Stream;
import javax.security.sasl.SaslException;
import org.apache.zookeeper.server.ZooKeeperServer;
import org.apache.zookeeper.server.quorum.Leader;
import org.apache.zookeeper.server.quorum.LearnerHandler;
import org.apache.zookeeper.server.quorum.QuorumPeer;
import org.apache.zookeeper.server.quorum.QuorumPeerConfig;
import org.apache.zookeeper.server.quorum.QuorumPeerMain;
import org.jspecify.annotations.Nullable;

/** One server of a ZooKeeper ensemble, on a thread of this process. */
public final class EnsembleServer extends QuorumPeerMain {
    private static final int INIT_LIMIT_MILLIS = 20_000;
    private static final int SYNC_LIMIT_MILLIS = 10_000;

    private final String address;
    private final Path data;
    private final Future<Boolean> running;
    private volatile @Nullable QuorumPeer peer;

    /** Saves thread switches and hashing in the servers that this JVM starts later. They stay as durable. */
    public static void tune() {
        System.setProperty("zookeeper.commitProcessor.numWorkerThreads", "0");
        System.setProperty("zookeeper.commitProcessor.maxCommitBatchSize", "1000");
        System.setProperty("zookeeper.digest.enabled", "false");
    }

    /**
     * Starts a server.
     *
     * @param index the server's position in the ensemble, from 0
     * @param ports the client, quorum and election port of each server in turn
     * @param tickMillis the length of a tick; the time limits for followers do not depend on it
     */
    public EnsembleServer(int index, List<Integer> ports, Path directory, int tickMillis) throws Exception {
        this(index, ports, directory, tickMillis, Map.of());
    }

    /** Starts a server with further keys of {@code zoo.cfg}. */
    public EnsembleServer(int index, List<Integer> ports, Path directory, int tickMillis, Map<String, String> keys)
            throws Exception {
        this(index, Collections.nCopies(ports.size() / 3, Loopback.HOST), ports, directory, tickMillis, keys);
    }

    /** Starts a server that reaches the others at these hosts. Its client port stays on the loopback address. */
    public EnsembleServer(
            int index,
            List<String> hosts,
            List<Integer> ports,
            Path directory,
            int tickMillis,
            Map<String, String> keys)
            throws Exception {
        System.setProperty("zookeeper.admin.enableServer", "false");
        System.setProperty("zookeeper.jmx.log4j.disable", "true");
        System.setProperty("zookeeper.forceSync", "yes");

        data = Files.createDirectories(directory.resolve("zookeeper-" + (index + 1)));
        Files.writeString(data.resolve("myid"), String.valueOf(index + 1));
        Properties settings = new Properties();
        settings.putAll(Map.of(
                "dataDir",
                data.toString(),
                "clientPortAddress",
                Loopback.HOST,
                "clientPort",
                ports.get(3 * index),
                "tickTime",
                tickMillis,
                "initLimit",
                INIT_LIMIT_MILLIS / tickMillis,
                "syncLimit",
                SYNC_LIMIT_MILLIS / tickMillis,
                "maxSessionTimeout",
                Waits.LIMIT.toMillis()));
        for (int i = 0; i < ports.size() / 3; i++) {
            IntUnaryOperator port = i == index ? NetworkDelay::bindPort : IntUnaryOperator.identity();
            settings.put(
                    "server." + (i + 1),
                    hosts.get(i) + ":" + port.applyAsInt(ports.get(3 * i + 1)) + ":"
                            + port.applyAsInt(ports.get(3 * i + 2)));
        }
        settings.putAll(keys);
        QuorumPeerConfig config = new QuorumPeerConfig();
        config.parseProperties(settings);

        address = Loopback.HOST + ":" + ports.get(3 * index);
        running = Waits.inThread("zookeeper-" + (index + 1), () -> {
            runFromConfig(config);
            return true;
        });
    }

    @Override
    protected QuorumPeer getQuorumPeer() throws SaslException {
        QuorumPeer created = super.getQuorumPeer();
        peer = created;
        return created;
    }

    public String address() {
        return address;
    }

    public Path dataDirectory() {
        return data;
    }

    /** Returns whether the server accepts clients. Throws the cause if it could not start. */
    public boolean isServing() throws Exception {
        if (running.isDone()) {
            Waits.get(running);
            throw new IllegalStateException("The ZooKeeper server at " + address + " has stopped");
        }
        QuorumPeer current = peer;
        return current != null && current.getZabState() == QuorumPeer.ZabState.BROADCAST;
    }

    public boolean isLeader() {
        QuorumPeer current = peer;
        return current != null && current.getPeerState() == QuorumPeer.ServerState.LEADING;
    }

    /** Returns the epoch that this server has last joined. */
    public long epoch() throws IOException {
        QuorumPeer current = peer;
        return current == null ? 0 : current.getCurrentEpoch();
    }

    /** Returns the zxid of the last applied transaction, or 0 during an election. */
    public long lastApplied() {
        QuorumPeer current = peer;
        ZooKeeperServer server = current == null ? null : current.getActiveServer();
        return server == null ? 0 : server.getLastProcessedZxid();
    }

    /** Returns the packets on this leader's current connection with another server, or 0 if there is none. */
    public long packetsWith(long serverId) {
        QuorumPeer current = peer;
        Leader leader = current == null ? null : current.leader;
        if (leader == null) {
            return 0;
        }
        return leader.getLearners().stream()
                .map(LearnerHandler::getLearnerHandlerInfo)
                .filter(info -> Long.valueOf(serverId).equals(info.get("sid")))
                .flatMap(info -> Stream.of(info.get("packets_sent"), info.get("packets_received")))
                .mapToLong(packets -> ((Number) Objects.requireNonNull(packets)).longValue())
                .sum();
    }

    /** Stops the server and waits for its main thread. */
    void stop() {
        close();
        try {
            Waits.get(running);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException _) {
            // A failed start was reported by isServing().
        } catch (TimeoutException e) {
            throw new IllegalStateException("The ZooKeeper server at " + address + " did not stop", e);
        }
    }
}
