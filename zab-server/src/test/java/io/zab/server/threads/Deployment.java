package io.zab.server.threads;

import io.zab.Mount;
import io.zab.Storage;
import io.zab.ZabNode;
import io.zab.ZabNodeBuilder;
import io.zab.embedded.internal.Key;
import io.zab.embedded.internal.Launcher;
import io.zab.embedded.internal.ManagedNode;
import io.zab.embedded.internal.NodeSettings;
import io.zab.embedded.internal.TransportSettings;
import io.zab.embedded.internal.Values;
import io.zab.recipes.Coordination;
import io.zab.storage.Disk;
import io.zab.testkit.internal.disk.SimDisk;
import io.zab.transport.Transport;
import io.zab.transport.netty.NettyTransport;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** What an operator has installed: each machine's disk, release and peer list. It starts nodes as the launchers do. */
final class Deployment {
    /** An observer with a disk and all mounts. */
    static final int OBSERVER = 10;

    /** An observer that has no disk, chooses its own id, and lacks the mounts that the workload does not use. */
    static final int STATELESS = 11;

    final Map<Integer, SimDisk> disks = new HashMap<>();
    final Map<Integer, Release> releases = new HashMap<>();
    final Map<Integer, List<Integer>> peerLists = new HashMap<>();
    final boolean hasDatabases;
    final boolean followsPeers;
    final int snapshotTransactions;
    private final boolean fewRequests;
    private final boolean waitsForRoom;

    // A machine without an entry above gets this release, and lists these voters.
    Release release;
    List<Integer> voters = List.of(1, 2, 3);

    String cluster;
    boolean joinOnly;
    boolean holdsUpgrades;

    Deployment(String cluster, boolean hasDatabases, SplittableRandom random) {
        this.hasDatabases = hasDatabases;
        this.cluster = cluster;
        this.followsPeers = random.nextBoolean();
        this.snapshotTransactions = 32 << random.nextInt(3);
        this.fewRequests = random.nextBoolean();
        this.waitsForRoom = random.nextBoolean();
        this.release = Release.FIRST.withPreviousZab(random.nextInt(3) == 0);
    }

    Release releaseOf(int id) {
        return releases.getOrDefault(id, release);
    }

    ManagedNode start(
            int id, Incarnation process, Transport transport, Mount<?, ?, ?> account, SplittableRandom choices) {
        var network = new TransportSettings(NettyTransport.builder(), transport, null);
        NodeSettings settings = new NodeSettings(settings(id), ZabNode.builder(), network);
        Consumer<ZabNodeBuilder> setup = builder -> {
            builder.stateMachine(hasDatabases ? process.database : process.ledger)
                    .listener(process)
                    .mount(account);
            if (hasDatabases) {
                stateFolder(disks.get(id));
                builder.checkpoints(choices.nextInt(8) > 0);
            }
            if (id != STATELESS) {
                builder.storage(storageOn(process.disk.forNode()));
                releaseOf(id).newOtherMounts().forEach(builder::mount);
            }
        };
        if (!releaseOf(id).previousZab()) {
            return settings.start(setup);
        }
        Coordination recipes = Coordination.create(settings.recipes());
        setup.accept(settings.builder().mount(withPreviousVersion(recipes.mount())));
        return new ManagedNode(settings.builder().transport(transport).start(), recipes, transport);
    }

    /** The public API offers only the newest version of the recipes. */
    private static Mount<?, ?, ?> withPreviousVersion(Mount<?, ?, ?> mount) {
        try {
            var version = Mount.class.getDeclaredField("version");
            version.setAccessible(true);
            version.setInt(mount, mount.version() - 1);
            return mount;
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("Mount has no field for its version", e);
        }
    }

    private Values settings(int id) {
        // Only this launcher needs no data directory, which would exclude the simulated disk.
        Values values = new Values(Launcher.ZOOKEEPER);
        values.set(Key.CLUSTER, cluster);
        values.set(
                Key.PEERS,
                peerLists.getOrDefault(id, voters).stream()
                        .map(peer -> peer + "=memory-" + peer + ":1")
                        .collect(Collectors.joining(",")));
        if (id != STATELESS) {
            values.set(Key.ID, String.valueOf(id));
        }
        if (id >= OBSERVER) {
            values.set(Key.OBSERVER, "true");
        } else {
            values.set(Key.JOIN_ONLY, String.valueOf(joinOnly));
            values.set(Key.FOLLOW_PEERS, String.valueOf(followsPeers));
            values.set(Key.PAYLOAD_MAX, releaseOf(id).payloadMib() + "MB");
        }
        values.set(Key.MEMORY_BUDGET, releaseOf(id).budgetMib() + "MB");
        values.set(Key.HEAP_CAPACITY, releaseOf(id).heapMib() + "MB");
        if (holdsUpgrades) {
            values.set(Key.HOLD_UPGRADES, "true");
        }
        if (fewRequests) {
            values.set(Key.OUTSTANDING_REQUESTS, "32");
            values.set(Key.OUTSTANDING_SIZE, "16MB");
        }
        values.set(Key.WAIT_FOR_ROOM, String.valueOf(waitsForRoom));
        values.set(Key.LEASE, "5s");
        values.set(Key.PROPOSE_TIMEOUT, "5s");
        values.set(Key.SEGMENT_SIZE, "64KB");
        values.set(Key.DISK_RESERVE, Incarnation.RESERVE_BYTES + "B");
        values.set(Key.SNAPSHOT_TRANSACTIONS, String.valueOf(snapshotTransactions));
        values.set(Key.SNAPSHOT_LOG_SIZE, "1MB");
        return values;
    }

    /**
     * Returns the real folder for the databases of a simulated disk, and creates it at the first call. Each later process finds
     * it, because its view of the disk equals the disk.
     */
    static Path stateFolder(SimDisk disk) {
        try {
            var of = Class.forName("io.zab.runtime.ondisk.TemporaryFolder").getDeclaredMethod("of", Object.class);
            of.setAccessible(true);
            return (Path) of.invoke(null, disk);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("TemporaryFolder gave no folder for " + disk.describe(), e);
        }
    }

    /** The public API offers no storage on a custom disk. */
    static Storage storageOn(Disk disk) {
        try {
            var constructor = Storage.class.getDeclaredConstructor(Disk.class);
            constructor.setAccessible(true);
            return constructor.newInstance(disk);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("Storage has no constructor that takes a Disk", e);
        }
    }
}
