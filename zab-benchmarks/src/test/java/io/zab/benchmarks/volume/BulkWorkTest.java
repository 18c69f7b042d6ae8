package io.zab.benchmarks.volume;

import static io.zab.benchmarks.volume.BulkVoter.SLOW_MOTION;

import io.zab.benchmarks.cluster.Loopback;
import io.zab.benchmarks.cluster.ZabMember;
import io.zab.benchmarks.load.Waits;
import io.zab.benchmarks.support.ChildJvm;
import io.zab.benchmarks.support.Runner;
import io.zab.benchmarks.volume.BulkVoter.State;
import io.zab.benchmarks.volume.BulkVoter.Step;
import io.zab.benchmarks.volume.ControlFile.Charges;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Bulk work on slow volumes causes no election, lost lock or failed write. The volumes, the network and the default timeouts are all slowed
 * by the same factor. That keeps their proportions, and a stall of the test's machine starts no election.
 */
@Tag("long")
@EnabledOnOs(OS.LINUX)
class BulkWorkTest {
    private static final long IMPORT_BYTES_PER_SECOND = 12_000_000;

    @TempDir
    Path directory;

    private final Map<Integer, ChildJvm> voters = new TreeMap<>();
    private final SoftAssertions softly = new SoftAssertions();
    private List<Integer> ports;
    private Machines machines;

    @AfterEach
    void stop() {
        voters.values().forEach(ChildJvm::close);
        if (machines != null) {
            machines.close();
        }
        softly.assertAll();
    }

    @Test
    void importAndRegularSnapshotsHarmNoBystander() throws Exception {
        startCluster(State.HEAP);

        List<Charges> imported = watch("an import", IMPORT_BYTES_PER_SECOND, () -> ask(leader(), Step.IMPORT));
        softly.assertThat(imported)
                .as("no sync of the import outlasts the disk-stall limit of a second")
                .allMatch(volume -> volume.largestSyncBytes() < IMPORT_BYTES_PER_SECOND);

        List<Charges> snapshots = watch("regular snapshots", () -> {
            ask(leader(), Step.PASS_SNAPSHOT_INTERVAL);
            askAll(Step.AWAIT_SNAPSHOT);
        });
        softly.assertThat(snapshots)
                .as("each volume stores a snapshot")
                .allMatch(volume -> volume.bytes() > BulkVoter.SNAPSHOT_MIB << 20);
    }

    @Test
    void scanBackupAndFullCopyOfSqliteHarmNoBystander() throws Exception {
        startCluster(State.SQLITE);
        ask(leader(), Step.FILL);

        // The view holds back as many pages as light writes change during the scan of a much larger database.
        askAll(Step.CHECKPOINT);
        List<Charges> scanned = watch("a scan", () -> {
            askAll(Step.OPEN_VIEW);
            ask(leader(), Step.SCATTER);
            askAll(Step.SCAN_VIEW);
        });
        softly.assertThat(scanned)
                .as("those pages reach each volume while it is slow")
                .allMatch(volume -> volume.requests() > BulkVoter.SCATTERED_PAGES);

        askAll(Step.CHECKPOINT);
        List<Charges> backups = watch("a backup on every voter", () -> askAll(Step.BACK_UP));
        softly.assertThat(backups)
                .as("each local copy is synced in steps")
                .allMatch(
                        volume -> volume.bytes() > PagedRows.BYTES && volume.largestSyncBytes() < PagedRows.BYTES / 2);

        askAll(Step.CHECKPOINT);
        int replaced = (leader() + 1) % ports.size();
        voters.remove(replaced).close();
        List<Charges> copied =
                watch("a full copy", () -> startEmpty(replaced, State.SQLITE).receive(BulkVoter.LIMIT));
        softly.assertThat(copied.get(replaced).bytes())
                .as("the new voter stores the copy, and then its database")
                .isGreaterThan(2 * PagedRows.BYTES);
        softly.assertThat(ask(leader(), Step.COMPARE)).isEqualTo("3 agree");
    }

    private List<Charges> watch(String name, Runner.Step work) throws Exception {
        return watch(name, Hardware.SLOW.bytesPerSecond(), work);
    }

    /** Does the work on slow volumes, with a {@link Bystander} at each running voter. */
    private List<Charges> watch(String name, long bytesPerSecond, Runner.Step work) throws Exception {
        List<ChildJvm> watching = List.copyOf(voters.values());
        ask(watching, Step.BEGIN_WATCH);
        machines.use(new Hardware(
                Hardware.SLOW.roundTrip().multipliedBy(SLOW_MOTION),
                Hardware.SLOW.sync().multipliedBy(SLOW_MOTION),
                bytesPerSecond / SLOW_MOTION,
                Hardware.SLOW.iops() / SLOW_MOTION));
        machines.takeCharges();
        long began = System.nanoTime();
        work.run();
        softly.assertThat(ask(watching, Step.END_WATCH))
                .as("the harm of " + name)
                .containsOnly("[]");
        machines.use(Hardware.UNLIMITED);
        List<Charges> charges = machines.takeCharges();
        System.out.printf("%s took %.0f s: %s%n", name, (System.nanoTime() - began) / 1e9, charges);
        return charges;
    }

    private void startCluster(State state) throws Exception {
        ports = Loopback.freePorts(3);
        machines = new Machines(NativeModel.compile(directory), directory.resolve("volumes"), ports);
        for (int voter = 0; voter < ports.size(); voter++) {
            startEmpty(voter, state);
        }
        replies(voters.values());
    }

    /** The heap is large enough for the leader's largest window. The backup goes to another disk, as the manual advises. */
    private ChildJvm startEmpty(int voter, State state) throws IOException {
        ChildJvm jvm = new ChildJvm(
                machines.launcher(voter),
                List.of(
                        "-Xmx4g",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-Dlog=WARN",
                        "-Djava.io.tmpdir=" + directory),
                BulkVoter.class,
                List.of(
                        String.valueOf(voter + 1),
                        ZabMember.peers(ports),
                        state.name(),
                        Files.createTempDirectory(directory.resolve("volumes"), "zab")
                                .toString(),
                        directory.resolve(voter + ".backup").toString()));
        voters.put(voter, jvm);
        return jvm;
    }

    private int leader() throws Exception {
        return Waits.untilPresent(
                "a voter leads",
                () -> Optional.of(askAll(Step.LEADS).indexOf("true")).filter(voter -> voter >= 0));
    }

    private List<String> askAll(Step step) throws Exception {
        return ask(voters.values(), step);
    }

    private String ask(int voter, Step step) throws Exception {
        return ask(List.of(voters.get(voter)), step).get(0);
    }

    private static List<String> ask(Collection<ChildJvm> jvms, Step step) throws Exception {
        for (ChildJvm jvm : jvms) {
            jvm.send(step.name());
        }
        return replies(jvms);
    }

    private static List<String> replies(Collection<ChildJvm> jvms) throws Exception {
        List<String> replies = new ArrayList<>();
        for (ChildJvm jvm : jvms) {
            replies.add(jvm.receive(BulkVoter.LIMIT));
        }
        return replies;
    }
}
