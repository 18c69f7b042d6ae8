package io.zab.runtime.ondisk;

import static io.zab.runtime.ondisk.TallyCluster.WAIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Backups;
import io.zab.Codec;
import io.zab.DataDirectoryException;
import io.zab.Mount;
import io.zab.Transaction;
import io.zab.VersionedSchema;
import io.zab.Zxid;
import io.zab.runtime.ondisk.TallyCluster.Add;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Salvages of a directory whose database is older than its checkpoint, or lost. */
@Tag("integration")
@Timeout(120)
class LostDatabaseSalvageTest {
    @TempDir
    Path root;

    private final List<Zxid> positions = new ArrayList<>();
    private final List<byte[]> atCheckpoints = new ArrayList<>();
    private TallyCluster cluster;
    private Path directory;
    private Path backup;
    private int version = 1;
    private long total;
    private Zxid last;

    @BeforeEach
    void create() {
        cluster = new TallyCluster(root, 1);
        directory = cluster.directory(1);
        backup = root.resolve("backup");
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private Mount<Add, Long, Tally> mountOf(Tally tally) {
        return Mount.of(2, "tally", version, Codec.records(Add.class), tally);
    }

    /** Each command fills a segment. */
    private static Mount<Add, Long, TallyCluster.Sum> sumOf(TallyCluster.Sum sum) {
        Codec<Add> padded = new Codec<>() {
            @Override
            public void write(Add add, DataOutput out) throws IOException {
                out.write(new byte[64 << 10]);
            }

            @Override
            public Add read(DataInput in) throws IOException {
                in.readFully(new byte[64 << 10]);
                return new Add(1);
            }
        };
        return Mount.of(1, "sum", 1, padded, sum);
    }

    /** Runs the node for some rounds, each with a snapshot between two commands to both mounts. */
    private void run(int rounds) throws IOException {
        linkSegments(directory.resolve("log"), root.resolve("segments"));
        var sum = sumOf(new TallyCluster.Sum());
        var mount = mountOf(new Tally());
        cluster.nodes.put(
                1, cluster.builder(1).dataDir(directory).mount(sum).mount(mount).start());
        for (int i = 0; i < 2 * rounds; i++) {
            sum.propose(new Add(1), WAIT).join();
            last = mount.proposeWithZxid(new Add(1), WAIT).join().zxid();
            total++;
            linkSegments(directory.resolve("log"), root.resolve("segments"));
            if (i % 2 == 0) {
                positions.add(cluster.nodes.get(1).admin().takeSnapshot(WAIT).join());
                atCheckpoints.add(Files.readAllBytes(stored()));
            }
        }
        cluster.stop(1);
        // A node keeps its log like this for an absent voter.
        linkSegments(root.resolve("segments"), directory.resolve("log"));
    }

    private Path stored() {
        return cluster.databases(1).get(0).resolve(Tally.FILE);
    }

    private void runAndLoseTheCommits(int rounds) throws IOException {
        byte[] old = Files.readAllBytes(stored());
        run(rounds);
        Files.write(stored(), old);
    }

    private static List<Path> segmentsIn(Path folder) {
        return !Files.exists(folder)
                ? List.of()
                : TallyCluster.list(folder).stream()
                        .filter(file -> file.toString().endsWith(".log"))
                        .toList();
    }

    private static void linkSegments(Path from, Path to) throws IOException {
        for (Path segment : segmentsIn(from)) {
            Path link = Files.createDirectories(to).resolve(segment.getFileName());
            if (!Files.exists(link)) {
                Files.createLink(link, segment);
            }
        }
    }

    /** Deletes the segments that end at or before a position. */
    private void purgeUpTo(Zxid position) throws IOException {
        List<Path> segments = segmentsIn(directory.resolve("log"));
        int deleted = 0;
        while (deleted + 1 < segments.size()
                && Long.parseLong(
                                segments.get(deleted + 1)
                                        .getFileName()
                                        .toString()
                                        .substring(0, 16),
                                16)
                        <= position.value()) {
            Files.delete(segments.get(deleted++));
        }
        assertThat(deleted).as("purged of %s", segments).isPositive();
    }

    private List<Mount<?, ?, ?>> mounts(Tally tally) {
        return List.of(sumOf(new TallyCluster.Sum()), mountOf(tally));
    }

    private void assertHolds(Path source, long inDatabase, long onHeap) {
        Tally tally = new Tally();
        var sum = new TallyCluster.Sum();
        Backups.load(source, mountOf(tally));
        Backups.load(source, sumOf(sum));
        tally.close();
        assertThat(List.of(tally.committedTotal(), sum.total)).containsExactly(inDatabase, onHeap);
    }

    private Tally assertSalvagesEverything() {
        Tally tally = new Tally();
        Backups.salvage(directory, null, mounts(tally), backup);
        assertHolds(backup, total, total);
        assertHolds(directory, total, total);
        assertThat(tally.violations).isEmpty();
        assertThat(tally.open).isFalse();
        return tally;
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4})
    void olderDatabaseReceivesOnlyTheCommandsThatItLacks(int missedCheckpoints) throws IOException {
        run(2);
        Zxid kept = last;
        runAndLoseTheCommits(missedCheckpoints);
        purgeUpTo(kept);
        byte[] before = Files.readAllBytes(stored());

        assertThatThrownBy(() -> run(0)).hasMessageContainingAll("is older than the checkpoint", "Backups.salvage");
        assertThat(assertSalvagesEverything().applies).hasValue(2 * missedCheckpoints);
        assertThat(stored()).hasBinaryContent(before);
    }

    @Test
    void databaseFromTheMiddleOfAProcessCatchesUpWithoutASnapshotBeforeIt() throws IOException {
        run(6);
        Files.write(stored(), atCheckpoints.get(2));
        purgeUpTo(positions.get(2));

        assertThat(assertSalvagesEverything().applies).hasValue(7);
    }

    @ParameterizedTest
    @ValueSource(strings = {"missing", "empty", "unopenable", "zeroed"})
    void lostDatabaseIsRebuiltFromTheWholeLog(String damage) throws IOException {
        run(3);
        switch (damage) {
            case "missing" -> FolderTree.delete(directory.resolve("state"));
            case "empty" -> Files.delete(stored());
            case "unopenable" -> Files.write(stored(), new byte[3]);
            default -> Files.write(stored(), new byte[100]);
        }

        assertSalvagesEverything();
    }

    @Test
    void lostDatabaseIsRebuiltFromAFullSnapshot() throws IOException {
        run(1);
        Zxid end = Backups.salvage(directory, null, mounts(new Tally()), root.resolve("first"));
        FolderTree.delete(directory);
        FolderTree.delete(root.resolve("segments"));
        Backups.restore(root.resolve("first"), directory, "default", 1, end, 1L << 27);
        Path full = TallyCluster.list(directory.resolve("snapshots")).get(0);
        byte[] bytes = Files.readAllBytes(full);
        run(1);
        Files.write(full, bytes); // A second checkpoint may have retired it.
        Files.delete(stored());

        assertThat(assertSalvagesEverything().restores).hasValue(1);
    }

    @Test
    void lostDatabaseIsRebuiltUpToAChosenRecord() throws IOException {
        run(1);
        Zxid end = last;
        run(1);
        Files.delete(stored());

        Backups.salvageUpTo(directory, null, mounts(new Tally()), Backups.planSalvage(directory, end), backup);

        assertHolds(backup, 2, 2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void lossOfPurgedCommandsNeedsAConfirmationAndSparesTheOtherMounts(boolean missing) throws IOException {
        run(6);
        Files.write(stored(), atCheckpoints.get(1));
        purgeUpTo(positions.get(3));
        if (missing) {
            Files.delete(stored());
        }
        Zxid kept = missing ? Zxid.NONE : positions.get(1);

        assertThatThrownBy(() -> Backups.salvage(directory, null, mounts(new Tally()), backup))
                .isInstanceOf(DataDirectoryException.class)
                .hasMessageContaining("pass " + kept + " as acceptLossAfter");
        assertThatThrownBy(() -> Backups.salvage(directory, null, mounts(new Tally()), backup, positions.get(0)))
                .isInstanceOf(DataDirectoryException.class);
        assertThatThrownBy(() -> Backups.load(directory, mountOf(new Tally())))
                .isInstanceOf(DataDirectoryException.class);
        Backups.salvage(directory, null, mounts(new Tally()), backup, kept);

        assertHolds(backup, missing ? 0 : 3, total);
    }

    @Test
    void confirmationOfALossThatDoesNotOccurIsRefused() throws IOException {
        run(1);

        assertThatThrownBy(() -> Backups.salvage(directory, null, mounts(new Tally()), backup, Zxid.NONE))
                .hasMessageContaining("because the confirmation is");
    }

    @Test
    void commandsAreNotAppliedAtAnUnknownVersionOfTheMount() throws IOException {
        run(2);
        Zxid kept = last;
        version = 2;
        runAndLoseTheCommits(4);
        purgeUpTo(kept);

        assertThatThrownBy(() -> Backups.salvage(directory, null, mounts(new Tally()), backup))
                .hasMessageContaining("as acceptLossAfter");
    }

    private static final class WithSchema extends Tally implements VersionedSchema {
        int schema;
        int committedSchema;

        @Override
        public int latestSchemaVersion() {
            return 2;
        }

        @Override
        public void migrateSchema(int version, Transaction activation) {
            schema = version;
        }

        @Override
        public void commit(byte[] bookmark) {
            super.commit(bookmark);
            committedSchema = schema;
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void lossySalvageMigratesTheSchemaToTheActiveVersion(boolean missing) throws IOException {
        run(2);
        version = 2;
        run(4);
        Files.write(stored(), atCheckpoints.get(1));
        purgeUpTo(positions.get(3));
        if (missing) {
            Files.delete(stored());
        }
        WithSchema database = new WithSchema();

        Backups.salvage(directory, null, mounts(database), backup, missing ? Zxid.NONE : positions.get(1));

        assertThat(database.committedSchema).isEqualTo(2);
        assertHolds(backup, missing ? 0 : 3, total);
    }
}
