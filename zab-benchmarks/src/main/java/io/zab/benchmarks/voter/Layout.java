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
 */
public record Layout(Product product, List<String> hosts, List<Integer> ports, String directory) {
    public static final int PORTS_PER_VOTER = 3;

    /** Puts all voters on the loopback address. */
    public Layout(Product product, List<Integer> ports, String directory) {
        this(product, Collections.nCopies(ports.size() / PORTS_PER_VOTER, Loopback.HOST), ports, directory);
    }

    public int voters() {
        return ports.size() / PORTS_PER_VOTER;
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
