package io.zab.benchmarks.voter;

import io.zab.benchmarks.cluster.Loopback;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;

/**
 * What all voters of a cluster must agree on.
 *
 * @param hosts the address of each voter; only zab and ZooKeeper can use others than the loopback address
 * @param ports {@link #PORTS_PER_VOTER} consecutive ports for each voter in turn
 * @param directory the parent of the voters' data directories
 * @param observerPorts as many ports for each observer, of which only ZooKeeper makes use
 */
public record Layout(
        Product product, List<String> hosts, List<Integer> ports, String directory, List<Integer> observerPorts) {
    public static final int PORTS_PER_VOTER = 3;

    /** The observers may keep their files in memory, so they share this much log between two snapshots. */
    private static final long OBSERVERS_LOG_BYTES = 256 << 20;

    /** Describes a cluster without observers. */
    public Layout(Product product, List<String> hosts, List<Integer> ports, String directory) {
        this(product, hosts, ports, directory, List.of());
    }

    /** Puts all voters on the loopback address. */
    public Layout(Product product, List<Integer> ports, String directory) {
        this(product, Collections.nCopies(ports.size() / PORTS_PER_VOTER, Loopback.HOST), ports, directory);
    }

    public int voters() {
        return ports.size() / PORTS_PER_VOTER;
    }

    /** Adds observers on the loopback address. Their indexes follow those of the voters. */
    public Layout withObservers(List<Integer> portsOfObservers) {
        return new Layout(product, hosts, ports, directory, portsOfObservers);
    }

    public Layout withDirectory(Path parent) {
        return new Layout(product, hosts, ports, parent.toString(), observerPorts);
    }

    public int observers() {
        return observerPorts.size() / PORTS_PER_VOTER;
    }

    /** Returns the bytes of log after which an observer takes a snapshot. */
    long observerSnapshotBytes() {
        return OBSERVERS_LOG_BYTES / observers();
    }

    /** Returns the first port of each voter. */
    List<Integer> firstPorts() {
        return IntStream.range(0, voters())
                .mapToObj(voter -> ports.get(voter * PORTS_PER_VOTER))
                .toList();
    }

    /** Returns the port at which each voter exchanges writes with the others. ZooKeeper's first port is for clients. */
    public List<Integer> replicationPorts() {
        int offset = product == Product.ZOOKEEPER || product == Product.ZOOKEEPER_TUNED ? 1 : 0;
        return firstPorts().stream().map(port -> port + offset).toList();
    }

    Path path() {
        return Path.of(directory);
    }
}
