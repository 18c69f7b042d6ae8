package io.zab.sqlite;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Backups;
import io.zab.Mount;
import io.zab.ZabException;
import io.zab.Zxid;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Three nodes copy their logs to one share under generated faults. Whatever is then read from the share, from an earlier image of it,
 * or from a damaged one, is the live state at the zxid that the read returns, or is refused. {@code -Dzab.backup.seeds=N} runs more seeds.
 */
@Timeout(600)
@Tag("integration")
class ContinuousFaultsTest {
    private static final int FAULTS = 14;
    private static final int MOMENTS = 12;

    private final List<Path> images = new ArrayList<>();
    private SharedBackups nodes;
    private Random random;
    private int loaded;

    @TempDir
    Path root;

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Long.getLong("zab.backup.seeds", 2));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void everyMomentIsTheLiveStateOrIsRefused(long seed) throws IOException {
        random = new Random(seed);
        try (SharedBackups started = new SharedBackups(root, 3, Duration.ofSeconds(2 + random.nextInt(20)), 100)) {
            nodes = started;
            nodes.awaitCopied();
            for (int i = 0; i < FAULTS; i++) {
                write(nodes.cluster.awaitLeader());
                injectFault();
                images.add(nodes.copyTo(root.resolve("image-" + i)));
            }
            write(nodes.cluster.awaitLeader());
            nodes.assertComplete();
            images.add(nodes.copyTo(root.resolve("last")));
        }
        for (Path image : images) {
            checkMoments(image);
            for (Path ofNode : foldersOfNodes(image)) {
                checkMoments(ofNode);
            }
            damage(image);
            checkMoments(image);
        }
        assertThat(loaded).as("the moments that were not refused").isGreaterThan(FAULTS * MOMENTS);
    }

    private void write(int id) {
        for (int burst = random.nextInt(4); burst >= 0; burst--) {
            List<CompletableFuture<Zxid>> writes = new ArrayList<>();
            for (int i = random.nextInt(10); i >= 0; i--) {
                writes.add(nodes.cluster.get(id).propose("w".repeat(random.nextInt(3_000)), SharedBackups.WAIT));
            }
            writes.forEach(CompletableFuture::join);
        }
    }

    private void injectFault() throws IOException {
        int leader = nodes.cluster.awaitLeader();
        int any = 1 + random.nextInt(3);
        switch (random.nextInt(7)) {
            case 0 -> loseUncommittedWrites(leader);
            case 1 -> {
                nodes.kill(any);
                write(nodes.cluster.awaitLeader());
                nodes.start(any);
            }
            case 2 -> fallBehindTheSnapshots(nodes.cluster.others(leader).getFirst());
            case 3 -> failSomeCalls(leader);
            case 4 -> hang(leader);
            case 5 -> vanish(leader);
            default -> nodes.awaitCopied();
        }
    }

    /** The leader stores writes that the next one drops. Its process ends, or it would propose them again. */
    private void loseUncommittedWrites(int leader) {
        nodes.cluster.isolate(leader);
        for (int i = 0; i < 5; i++) {
            var _ = nodes.cluster.get(leader).propose("uncommitted");
        }
        write(nodes.cluster.others(leader).getFirst());
        nodes.kill(leader);
        nodes.cluster.heal();
        nodes.start(leader);
    }

    private void fallBehindTheSnapshots(int follower) {
        nodes.kill(follower);
        for (int round = 0; round < 3; round++) {
            write(nodes.cluster.awaitLeader());
            // A node refuses while it writes another snapshot.
            nodes.cluster
                    .node(nodes.cluster.awaitLeader())
                    .admin()
                    .takeSnapshot(SharedBackups.WAIT)
                    .exceptionally(_ -> null)
                    .join();
        }
        nodes.start(follower);
    }

    private void failSomeCalls(int leader) {
        Random failures = new Random(random.nextLong());
        nodes.fault = call -> {
            if (failures.nextInt(6) == 0) {
                throw new IOException("the share has failed at " + call);
            }
        };
        writeUntilTheShareIsCalled(leader, 30);
        nodes.fault = _ -> {};
    }

    private void hang(int leader) {
        CompletableFuture<Void> resumed = new CompletableFuture<>();
        nodes.fault = _ -> resumed.join();
        try {
            writeUntilTheShareIsCalled(leader, 1);
            write(leader);
        } finally {
            nodes.fault = _ -> {};
            resumed.complete(null);
        }
    }

    private void vanish(int leader) throws IOException {
        List<Path> folders = foldersOfNodes(nodes.directory);
        if (!folders.isEmpty()) {
            Path gone = folders.get(random.nextInt(folders.size()));
            images.add(Files.move(gone, root.resolve("vanished-" + images.size())));
            writeUntilTheShareIsCalled(leader, 1);
        }
    }

    private void writeUntilTheShareIsCalled(int leader, int calls) {
        int before = nodes.calls.get();
        nodes.cluster.await(() -> {
            nodes.write(leader, "meanwhile");
            return nodes.calls.get() >= before + calls;
        });
    }

    private static List<Path> foldersOfNodes(Path image) throws IOException {
        return SharedBackups.filesIn(image).stream()
                .map(Path::getParent)
                .distinct()
                .toList();
    }

    private void damage(Path image) throws IOException {
        for (Path file : SharedBackups.filesIn(image)) {
            byte[] bytes = Files.readAllBytes(file);
            int offset = random.nextInt(bytes.length + 1);
            switch (random.nextInt(8)) {
                case 0 -> Files.delete(file);
                case 1 -> Files.write(file, Arrays.copyOf(bytes, offset));
                case 2, 3 -> {
                    for (int i = offset; i < Math.min(bytes.length, offset + 1 + random.nextInt(600)); i++) {
                        bytes[i] = (byte) random.nextInt();
                    }
                    Files.write(file, bytes);
                }
                default -> {}
            }
        }
    }

    private void checkMoments(Path folder) throws IOException {
        if (SharedBackups.filesIn(folder).stream()
                .noneMatch(file -> file.toString().endsWith(".backup"))) {
            return;
        }
        List<Zxid> zxids = List.copyOf(nodes.live.keySet());
        Zxid _ = loadOrRefuse(mount -> Backups.load(folder, mount));
        for (int i = 0; i < MOMENTS; i++) {
            // The records after a committed one include those that a leader has lost.
            Zxid zxid = zxids.get(random.nextInt(zxids.size()));
            Zxid near = zxid.plus(random.nextInt(3));
            assertThat(loadOrRefuse(mount -> Backups.load(folder, mount, near))).isIn(near, null);

            Instant time = nodes.live.get(zxid).time().plusMillis(random.nextInt(3) - 1);
            Zxid reached = loadOrRefuse(mount -> Backups.load(folder, mount, time));
            if (reached != null) {
                assertThat(nodes.live.headMap(reached, true).values())
                        .allMatch(step -> !step.time().isAfter(time));
                // The files cannot show that a record of their last millisecond is missing.
                assertThat(nodes.live.tailMap(reached, false).values())
                        .allMatch(step -> !step.time().isBefore(time));
            }
        }
    }

    private Zxid loadOrRefuse(Function<Mount<?, ?, ?>, Zxid> loader) {
        try {
            Zxid zxid = nodes.load(loader);
            loaded++;
            return zxid;
        } catch (ZabException refusal) {
            assertThat(refusal.getMessage())
                    .containsAnyOf("They cover", "No full backup is intact", "no intact backup");
            return null;
        }
    }
}
