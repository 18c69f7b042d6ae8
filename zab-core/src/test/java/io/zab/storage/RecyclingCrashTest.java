package io.zab.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Zxid;
import io.zab.message.StoreOp;
import java.io.IOException;
import java.util.Random;
import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Crashes at every disk operation while segments are recycled. The parameter is how many steps of housekeeping follow
 * each write.
 */
class RecyclingCrashTest {
    private static void run(RecyclingLog log, int pace) throws IOException {
        log.start();
        for (int round = 0; round < 3; round++) {
            for (int i = 0; i < 3; i++) {
                log.fill(1);
                advance(log, pace);
                log.writeSmall();
                advance(log, pace);
            }
            log.snapshot();
            advance(log, 4 * pace);
            if (round == 1) {
                log.finishHousekeeping();
                log.fill(2);
                truncateLastBatch(log);
            }
        }
        log.store.reviewSpares(false);
        log.fill(2);
        log.close();
    }

    /**
     * Truncates a batch that is not part of the expected history. Recovery may still find it if a crash comes first.
     */
    private static void truncateLastBatch(RecyclingLog log) throws IOException {
        Zxid kept = log.durable;
        log.fill(1);
        log.durable = kept;
        log.store.perform(new StoreOp.Truncate(kept, Zxid.NONE));
        log.history.remove(log.history.size() - 1);
    }

    private static void advance(RecyclingLog log, int steps) throws IOException {
        for (int i = 0; i < steps; i++) {
            log.step();
        }
    }

    /** Returns false if the script ended without a crash. */
    private static boolean crash(RecyclingLog log, int pace) throws IOException {
        try {
            run(log, pace);
            return false;
        } catch (CrashingDisk.PowerLoss _) {
            return true;
        }
    }

    private static Random random(long seed) {
        return new Random(new SplittableRandom(seed).nextLong());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 9})
    void crashAtAnyOperationLosesNoDurableRecord(int pace) throws IOException {
        for (int crashAt = 1; ; crashAt++) {
            CrashingDisk disk = new CrashingDisk();
            disk.crashAt(crashAt);
            RecyclingLog log = new RecyclingLog(disk);
            if (!crash(log, pace)) {
                assertThat(disk.operations()).anyMatch(each -> each.startsWith("write log/next-"));
                return;
            }
            for (int variant = 0; variant < 4; variant++) {
                log.checkRecovers(disk.afterPowerLoss(random(100L * crashAt + variant)), log.durable);
            }
            CrashingDisk killed = disk.afterKill();
            Zxid found = log.checkRecovers(killed, log.durable);
            log.checkRecovers(killed.afterPowerLoss(random(crashAt)), found);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3})
    void powerLossDuringRecoveryKeepsTheSegmentThatWasBeingRenamed(int steps) throws IOException {
        CrashingDisk disk = new CrashingDisk();
        RecyclingLog log = new RecyclingLog(disk).start().withSpares(2);
        log.writeSmall();
        log.writeSmall();
        advance(log, steps);
        for (int crashAt = 1; ; crashAt++) {
            CrashingDisk killed = disk.afterKill();
            killed.crashAt(crashAt);
            try {
                Histories.open(killed, RecyclingLog.SEGMENT_BYTES);
                assertThat(crashAt).isGreaterThan(5);
                return;
            } catch (CrashingDisk.PowerLoss _) {
                for (int variant = 0; variant < 8; variant++) {
                    log.checkRecovers(killed.afterPowerLoss(random(100L * crashAt + variant)), log.durable);
                }
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 9})
    void failureOfAnyOperationLeavesNoFileOpen(int pace) throws IOException {
        for (int failAt = 1; ; failAt++) {
            FailingDisk failing = new FailingDisk(new CrashingDisk(), failAt);
            RecyclingLog log = new RecyclingLog(failing.disk());
            try {
                run(log, pace);
                return;
            } catch (IOException e) {
                assertThat(e).hasStackTraceContaining(FailingDisk.FAILURE);
                closeAfterFailure(log);
            }
            assertThat(failing.open())
                    .as("after a failure at operation %s", failAt)
                    .isEmpty();
        }
    }

    private static void closeAfterFailure(RecyclingLog log) {
        try {
            if (log.store != null) {
                log.close();
            }
        } catch (IOException e) {
            assertThat(e).hasStackTraceContaining(FailingDisk.FAILURE);
        }
    }
}
