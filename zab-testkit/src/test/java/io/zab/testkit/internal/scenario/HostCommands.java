package io.zab.testkit.internal.scenario;

import io.zab.DataDirectoryException;
import io.zab.PeerId;
import io.zab.message.BootId;
import io.zab.message.Recovered;
import io.zab.protocol.IdentitySettings;
import io.zab.protocol.PeerSettings;
import io.zab.storage.Store;
import io.zab.testkit.internal.disk.SimDisk;
import io.zab.testkit.internal.disk.SimulatedCrash;
import io.zab.testkit.internal.invariant.cluster.Predicates;
import io.zab.testkit.internal.model.Model;
import io.zab.testkit.internal.sim.SimDirectories;
import io.zab.testkit.internal.sim.SimProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The scenario commands for processes and disks. */
final class HostCommands {
    private final ScenarioEnvironment world;
    private final SplittableRandom random = new SplittableRandom(1);
    private PeerSettings.Limits limits = PeerSettings.Limits.defaults();
    private int segmentBytes = 1 << 16;

    HostCommands(ScenarioEnvironment world) {
        this.world = world;
    }

    void cluster(CommandArguments words) throws IOException {
        int size = words.number(0);
        world.snapshotEvery = (int) words.option("snapshotEvery", Integer.MAX_VALUE);
        if (words.has("tiny")) {
            limits = new PeerSettings.Limits(300, 300, 600, 600, 4000, 4000, 600, 128, 4, 1_000_000);
            segmentBytes = 300;
        }
        limits = withEpochOf(words.option("epochRecords", limits.epochRecordsMax()));
        world.level = words.option("spares") == null ? 1 : 2;
        int all = size + (int) words.option("spares", 0);
        world.begin(new Model(all, size, Predicates.all()));
        for (int id = 1; id <= all; id++) {
            ScenarioPeer actor = new ScenarioPeer(id, upTo(id <= size ? size : all));
            actor.disk.tellMarks(mark -> world.mark(actor.id, mark));
            world.actors.put(id, actor);
        }
        world.output.quiet = true;
        for (ScenarioPeer actor : world.actors.headMap(size, true).values()) {
            start(actor);
        }
        world.runAtOnce();
        world.linkAll();
        world.output.quiet = false;
    }

    private static SortedSet<PeerId> upTo(int last) {
        return IntStream.rangeClosed(1, last).mapToObj(PeerId::of).collect(Collectors.toCollection(TreeSet::new));
    }

    private PeerSettings.Limits withEpochOf(long records) {
        return new PeerSettings.Limits(
                limits.batchBytesMax(),
                limits.historyCacheBytes(),
                limits.followerWindowBytes(),
                limits.applyWindowBytes(),
                limits.undurableTailBytes(),
                limits.uncommittedBytes(),
                limits.forwardCreditBytes(),
                limits.snapshotChunkBytes(),
                limits.batchRecordsMax(),
                records);
    }

    /** Starts the peer and connects it to all peers that are not cut off from it. */
    void restart(ScenarioPeer actor, CommandArguments words) throws IOException {
        requireDown(actor);
        if (words.option("peers") != null) {
            actor.listed = words.ids("peers");
        }
        actor.identity =
                new IdentitySettings(words.has("joinOnly"), null, Duration.ofMillis(words.option("startWait", 0)));
        try {
            start(actor);
        } catch (SimulatedCrash crash) {
            world.output.add(actor.id + ": crashes while it starts (" + crash.getMessage() + ")");
            crashDisk(actor, actor.losingUnsynced);
            return;
        } catch (DataDirectoryException e) {
            world.output.add(actor.id + ": does not start (" + e.getMessage() + ")");
            actor.disk.processCrash();
            return;
        }
        world.runAtOnce();
        world.linkAll();
    }

    private void start(ScenarioPeer actor) throws IOException {
        actor.starts++;
        SplittableRandom mine = new SplittableRandom(actor.id * 1000L + actor.starts);
        var store = SimDirectories.PRODUCTION.open(actor.disk, PeerId.of(actor.id), segmentBytes, mine);

        BootId boot = new BootId(new UUID(random.nextLong(), random.nextLong()));
        PeerSettings settings = new PeerSettings(
                PeerId.of(actor.id), actor.listed, 0, boot, 1 << 20, timings(), limits, world.level, actor.identity);
        SimProcess process = new SimProcess(world, actor.id, settings, actor.starts, store, mine);
        actor.process = process;
        process.start();
    }

    private static PeerSettings.Timings timings() {
        return new PeerSettings.Timings(
                Duration.ofMillis(50),
                Duration.ofMillis(300),
                Duration.ofMillis(250),
                Duration.ofMillis(250),
                Duration.ofMillis(400),
                Duration.ofMillis(1000),
                Duration.ofMillis(20),
                Duration.ofMillis(1000),
                Duration.ofMillis(300));
    }

    /** Crashes the peer now, or at its n-th disk operation from now. */
    void crash(ScenarioPeer actor, CommandArguments words) {
        boolean power = words.has("losing=unsynced");
        long at = words.option("atOperation", 0);
        if (at > 0) {
            actor.losingUnsynced = power;
            actor.disk.crashAtOperation(at);
        } else {
            actor.live();
            down(actor, power);
        }
    }

    void wipe(ScenarioPeer actor) {
        SimProcess process = actor.live();
        down(actor, true);
        actor.disk.wipe();
        world.model().wiped(process.model());
    }

    /** Deletes the files in one folder of a stopped peer. The model treats the directory as wiped. */
    void remove(ScenarioPeer actor, CommandArguments words) throws IOException {
        String folder = words.at(0);
        for (String name : actor.disk.list(folder)) {
            actor.disk.delete(folder + "/" + name);
        }
        actor.disk.syncDirectory(folder);
        world.model().wiped(world.model().peer(actor.id));
    }

    /** Takes a backup of a stopped peer's directory. */
    void copy(ScenarioPeer actor) {
        requireDown(actor);
        actor.copy = copyOf(actor.disk);
    }

    /** Restores the backup. */
    void rollBack(ScenarioPeer actor) throws IOException {
        requireDown(actor);
        SimDisk copy = actor.copy;
        if (copy == null) {
            throw new IllegalArgumentException("there is no copy of the directory of peer " + actor.id);
        }
        PeerId peer = PeerId.of(actor.id);
        try (Store store = SimDirectories.PRODUCTION.open(copyOf(copy), peer, segmentBytes, new SplittableRandom(0))) {
            Recovered held = store.recovered();
            actor.disk.become(copy);
            world.model().rolledBack(world.model().peer(actor.id), held.range().last(), held.promise());
        }
    }

    private static SimDisk copyOf(SimDisk disk) {
        return disk.copy(true, new SplittableRandom(0));
    }

    private static void requireDown(ScenarioPeer actor) {
        if (actor.process != null) {
            throw new IllegalArgumentException("peer " + actor.id + " is running");
        }
    }

    /** Ends the process and corrupts the files whose names have this prefix. */
    void corrupt(ScenarioPeer actor, String where) throws IOException {
        if (actor.process != null) {
            down(actor, false);
        }
        world.model().wiped(world.model().peer(actor.id));
        actor.corrupt(where);
    }

    /** Ends the process, optionally with a power loss. Messages in flight to and from it are lost. */
    void down(ScenarioPeer actor, boolean power) {
        SimProcess process = actor.process;
        if (process == null) {
            return;
        }
        actor.process = null;
        process.die();
        world.model().crashed(process.model());
        actor.automaticWork.clear();
        actor.logWork.clear();
        actor.ticks.clear();
        actor.paused = false;
        for (int other : new TreeSet<>(actor.links.keySet())) {
            world.unlink(actor, world.actor(other));
        }
        crashDisk(actor, power);
    }

    private static void crashDisk(ScenarioPeer actor, boolean power) {
        if (power) {
            actor.disk.powerLossLosingAllUnsynced();
        } else {
            actor.disk.processCrash();
        }
    }
}
