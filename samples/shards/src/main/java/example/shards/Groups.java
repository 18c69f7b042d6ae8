package example.shards;

import io.zab.Mount;
import io.zab.PeerAddress;
import io.zab.PeerId;
import io.zab.Timeouts;
import io.zab.ZabNode;
import io.zab.ZabNodeBuilder;
import io.zab.transport.Transport;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Opens and deletes the groups of one process. Each has a directory of its name in {@code folder}.
 *
 * @param transports returns the transport for a group's name
 */
record Groups(PeerId self, Path folder, Function<String, Transport> transports) {
    static final String CATALOG = "catalog";
    static final long MIB = 1 << 20;

    static String shard(int number) {
        return "shard-" + number;
    }

    ZabNode open(String name, List<PeerAddress> peers, Mount<?, ?, ?> mount, UnaryOperator<ZabNodeBuilder> more) {
        ZabNodeBuilder builder = ZabNode.builder()
                .cluster(name)
                .id(self.value())
                .peers(peers)
                .dataDir(folder.resolve(name))
                .transport(transports.apply(name))
                .mount(mount)
                .timeouts(new Timeouts(Duration.ofSeconds(1), Duration.ofSeconds(10), Duration.ofSeconds(9)))
                .proposeTimeout(Duration.ofSeconds(30)) // outlasts the failover after a lost machine
                .memoryBudget(48 * MIB) // gives the smallest buffers; the default is half of the heap
                .outstandingMax(1_024, 2 * MIB) // further writes fail with OverloadedException
                .snapshotEvery(100_000, 16 * MIB) // the defaults keep over 500 MiB of log
                .segmentBytes(4 * MIB);
        return more.apply(builder).start();
    }

    /** Deletes the directory of a closed group, if it has one. */
    void delete(String name) {
        if (!Files.exists(folder.resolve(name))) {
            return;
        }
        try (Stream<Path> all = Files.walk(folder.resolve(name))) {
            for (Path file : all.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
