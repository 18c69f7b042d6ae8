package io.zab.benchmarks.volume;

import static io.zab.benchmarks.volume.VolumeProbe.MIB;
import static io.zab.benchmarks.volume.VolumeProbe.PAGE;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.benchmarks.cluster.Loopback;
import io.zab.benchmarks.load.Waits;
import io.zab.benchmarks.support.ChildJvm;
import io.zab.benchmarks.volume.ControlFile.Charges;
import io.zab.benchmarks.volume.VolumeProbe.Action;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks the model's counters, and only lower bounds of its times. */
@Tag("long")
@EnabledOnOs(OS.LINUX)
class MachinesTest {
    @TempDir
    static Path directory;

    private static Machines machines;
    private static ChildJvm probe;

    @BeforeAll
    static void start() throws Exception {
        List<Integer> ports = Loopback.freePorts(1);
        machines = new Machines(NativeModel.compile(directory), directory.resolve("data"), ports);
        probe = new ChildJvm(
                machines.launcher(0),
                List.of("-Djava.io.tmpdir=" + directory),
                VolumeProbe.class,
                List.of(ports.get(0).toString()));
    }

    @AfterAll
    static void stop() {
        machines.close();
        probe.close();
    }

    @BeforeEach
    void reset() {
        machines.use(Hardware.UNLIMITED);
        machines.takeCharges();
    }

    @ParameterizedTest
    @EnumSource(names = {"STREAM", "POSITIONAL", "GATHERED", "COPIED", "MAPPED", "REWRITTEN", "TRUNCATED"})
    void chargesEachDirtyPageOnceHoweverItWasWritten(Action action) throws Exception {
        perform(action);
        assertThat(charges()).isEqualTo(new Charges(1, 4, MIB, MIB));
    }

    @Test
    void chargesTheNativeCodeOfSqlite() throws Exception {
        perform(Action.SQLITE);
        assertThat(charges().largestSyncBytes()).isGreaterThan(MIB);
    }

    @Test
    void chargesOneRequestForADirectory() throws Exception {
        perform(Action.DIRECTORY);
        assertThat(charges()).isEqualTo(new Charges(1, 1, 4 * PAGE, 4 * PAGE));
    }

    @Test
    void chargesNothingForAFileBesideTheVolume() throws Exception {
        perform(Action.PAGE, directory.resolve("data-backup"));
        assertThat(charges()).isEqualTo(new Charges(0, 0, 0, 0));
    }

    @Test
    void smallSyncWaitsForTheLatency() throws Exception {
        machines.use(new Hardware(Duration.ZERO, Duration.ofMillis(500), Long.MAX_VALUE, Long.MAX_VALUE));
        assertThat(perform(Action.PAGE)).isGreaterThanOrEqualTo(400);
    }

    @Test
    void adjacentPagesWaitForTheBandwidth() throws Exception {
        machines.use(new Hardware(Duration.ZERO, Duration.ZERO, 2 * MIB, Long.MAX_VALUE));
        assertThat(perform(Action.STREAM)).isGreaterThanOrEqualTo(490);
    }

    @Test
    void scatteredPagesWaitForTheIops() throws Exception {
        machines.use(new Hardware(Duration.ZERO, Duration.ZERO, Long.MAX_VALUE, 200));
        assertThat(perform(Action.SCATTERED)).isGreaterThanOrEqualTo(490);
        assertThat(charges().requests()).isEqualTo(100);
    }

    @Test
    void smallSyncWaitsForOneQueueOfALargeSyncButNotForAllOfIt() throws Exception {
        machines.use(new Hardware(Duration.ZERO, Duration.ZERO, 8 * MIB, Long.MAX_VALUE));
        long began = System.nanoTime();
        perform(Action.LARGE_IN_BACKGROUND);
        Waits.until("the large sync begins", () -> charges().requests() > 0);

        perform(Action.PAGE);
        perform(Action.PAGE); // The first may have overtaken requests that were counted but not yet queued.

        assertThat(Duration.ofNanos(System.nanoTime() - began)).isGreaterThan(Duration.ofMillis(1_990));
        assertThat(charges().largestSyncBytes()).isEqualTo(PAGE);
        machines.use(Hardware.UNLIMITED);
        Waits.until("the large sync ends", () -> charges().largestSyncBytes() == 96 * MIB);
    }

    @Test
    void networkDelaysBothDirectionsAndDeliversAllBytesBeforeTheEnd() throws Exception {
        machines.use(Hardware.UNLIMITED.withRoundTrip(Duration.ofSeconds(1)));
        assertThat(perform(Action.ECHO)).isGreaterThanOrEqualTo(1_000);
    }

    private static long perform(Action action) throws Exception {
        return perform(action, Files.createTempFile(directory.resolve("data"), "probe", ""));
    }

    private static long perform(Action action, Path file) throws Exception {
        probe.send(action + " " + file);
        return Long.parseLong(probe.receive(Waits.LIMIT));
    }

    private static Charges charges() {
        return machines.takeCharges().get(0);
    }
}
