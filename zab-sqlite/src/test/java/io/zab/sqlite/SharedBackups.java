package io.zab.sqlite;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Backups;
import io.zab.Codec;
import io.zab.Mount;
import io.zab.Snapshot;
import io.zab.Storage;
import io.zab.Transaction;
import io.zab.TypedStateMachine;
import io.zab.Zxid;
import io.zab.embedded.internal.backup.BackupPlan;
import io.zab.embedded.internal.backup.ScheduledBackups;
import io.zab.testkit.cluster.TestCluster;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Stream;

/** A cluster whose nodes write continuous backups to one {@link FaultyShare}. It records the live state at each transaction. */
final class SharedBackups implements AutoCloseable {
    static final Duration WAIT = Duration.ofMinutes(1);

    record Step(long hash, Instant time) {}

    /** Hashes every command with its zxid and time, so a record that is lost, repeated or uncommitted changes all later states. */
    static final class Trail implements TypedStateMachine<String, Zxid> {
        private final Map<Zxid, Step> steps;
        long hash;

        Trail(Map<Zxid, Step> steps) {
            this.steps = steps;
        }

        @Override
        public Zxid apply(String command, Transaction transaction) {
            hash = 1_000_003 * hash
                    + command.hashCode()
                    + 31 * transaction.zxid().value()
                    + transaction.leaderTime().toEpochMilli();
            steps.put(transaction.zxid(), new Step(hash, transaction.leaderTime()));
            return transaction.zxid();
        }

        @Override
        public Snapshot snapshot() {
            long view = hash;
            return out -> out.writeLong(view);
        }

        @Override
        public void restore(DataInputStream in) throws IOException {
            hash = in.readLong();
        }
    }

    final NavigableMap<Zxid, Step> live = new ConcurrentSkipListMap<>();
    final TestCluster<Mount<String, Zxid, Trail>> cluster;
    final Path directory;
    final AtomicInteger calls = new AtomicInteger();
    final FaultyShare share;
    volatile FaultyShare.Fault fault = _ -> {};
    private final BackupPlan plan;
    private final Map<Integer, ScheduledBackups> schedules = new ConcurrentHashMap<>();

    SharedBackups(Path root, int size, Duration interval, int keep) throws IOException {
        directory = Files.createDirectories(root.resolve("share"));
        share = new FaultyShare(call -> {
            calls.incrementAndGet();
            fault.before(call);
        });
        plan = new BackupPlan(share.wrap(directory), interval, keep, true);
        cluster = TestCluster.start(size, builder -> {
            var mount = mountOf(new Trail(live));
            builder.diskReserve(0).segmentBytes(64 << 10).mount(mount);
            if (size == 1) {
                builder.storage(Storage.directory(root.resolve("data")));
            }
            return mount;
        });
        cluster.ids().forEach(this::schedule);
    }

    private static Mount<String, Zxid, Trail> mountOf(Trail trail) {
        return Mount.of(1, "trail", 1, Codec.strings(), trail);
    }

    private void schedule(int id) {
        schedules.put(id, ScheduledBackups.start(cluster.node(id), plan));
    }

    void kill(int id) {
        cluster.kill(id);
        schedules.remove(id).close();
    }

    void start(int id) {
        cluster.start(id);
        schedule(id);
    }

    Zxid write(int id, String command) {
        return cluster.get(id).propose(command, WAIT).join();
    }

    Duration lag(int id) {
        return schedules.get(id).lag();
    }

    /** Waits until the copy of each running node has begun, has caught up, and follows a backup. */
    void awaitCopied() {
        cluster.awaitConverged();
        cluster.await("the copies", WAIT, () -> {
            for (int id : schedules.keySet()) {
                if (files("-" + id + ".log").isEmpty() || !lag(id).isZero()) {
                    return false;
                }
            }
            return true;
        });
    }

    /** Loads a folder, and checks that the result is the live state at the zxid that it returns. */
    Zxid load(Function<Mount<?, ?, ?>, Zxid> loader) {
        Trail trail = new Trail(new ConcurrentHashMap<>());
        Zxid zxid = loader.apply(mountOf(trail));
        var step = live.floorEntry(zxid);
        assertThat(trail.hash)
                .as("the state at %s", zxid)
                .isEqualTo(step == null ? 0 : step.getValue().hash());
        return zxid;
    }

    void assertComplete() {
        awaitCopied();
        assertThat(load(mount -> Backups.load(directory, mount))).isGreaterThanOrEqualTo(live.lastKey());
    }

    List<Path> files(String suffix) throws IOException {
        return filesIn(directory).stream()
                .filter(file -> file.toString().endsWith(suffix))
                .toList();
    }

    /** Tolerates files that are deleted meanwhile. */
    static List<Path> filesIn(Path folder) throws IOException {
        List<Path> found = new ArrayList<>();
        try (Stream<Path> entries = Files.list(folder)) {
            for (Path entry : entries.sorted().toList()) {
                found.addAll(Files.isDirectory(entry) ? filesIn(entry) : List.of(entry));
            }
        } catch (NoSuchFileException _) {
            return List.of();
        }
        return found;
    }

    /** Copies the share as it is now, as if all machines had been killed. */
    Path copyTo(Path image) throws IOException {
        Files.createDirectories(image);
        for (Path file : filesIn(directory)) {
            Path copy = image.resolve(directory.relativize(file));
            Files.createDirectories(copy.getParent());
            try {
                Files.write(copy, Files.readAllBytes(file));
            } catch (NoSuchFileException _) {
                // It was temporary or outdated.
            }
        }
        return image;
    }

    @Override
    public void close() {
        fault = _ -> {};
        cluster.close();
        schedules.values().forEach(ScheduledBackups::close);
    }
}
