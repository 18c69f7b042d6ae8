package io.zab.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.message.ReadOp;
import io.zab.message.ReadResult;
import io.zab.storage.disk.FileDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SpareSegmentsTest {
    private final CrashingDisk disk = new CrashingDisk();
    private final RecyclingLog log = new RecyclingLog(disk);

    @TempDir
    Path root;

    private void passSeconds(int seconds) throws IOException {
        for (int i = 0; i < seconds; i++) {
            log.store.reviewSpares(true);
        }
        log.finishHousekeeping();
    }

    @Test
    void rollIntoASpareOnlyWritesAndSyncsTheGroup() throws IOException {
        log.start().withSpares(1);
        String spare = log.readySpare();
        disk.crashAt(Integer.MAX_VALUE);

        log.writeSmall();

        assertThat(disk.operations()).containsExactly("write " + spare + " 0..4096", "sync " + spare);
        assertThat(disk.marks).contains(StorageMark.SEGMENT_RECYCLED);
        CrashingDisk killed = disk.afterKill();
        log.checkRecovers(killed, log.durable);
        assertThat(killed.marks).contains(StorageMark.SEGMENT_FOUND_IN_A_SPARE);
    }

    @Test
    void logThreadLeavesPublicationAndTheDurableBoundToHousekeeping() throws IOException {
        log.start().fill(3);
        disk.crashAt(Integer.MAX_VALUE);

        log.snapshot();
        log.store.sync();
        log.store.prove();

        assertThat(disk.operations())
                .allMatch(each -> each.contains(".written") || each.equals("sync folder snapshots"));
        assertThat(log.store.read(new ReadOp.OpenSnapshot()))
                .isInstanceOfSatisfying(
                        ReadResult.SnapshotOpened.class,
                        opened -> assertThat(opened.header().zxid()).isEqualTo(log.durable));
    }

    @Test
    void failedHousekeepingFailsTheNextCall() throws IOException {
        log.start().fill(3);
        log.snapshot();
        disk.failSync(1);

        assertThatThrownBy(log::finishHousekeeping).hasMessage("The disk is broken");

        disk.crashAt(Integer.MAX_VALUE);
        assertThatThrownBy(log::writeSmall).hasMessageContaining("The disk is broken");
        log.close();
        assertThat(disk.operations()).isEmpty();
    }

    @Test
    void keepsAtMostFiveSpares() throws IOException {
        log.start().fill(9);

        log.withSpares(0);

        assertThat(log.spares()).hasSize(5);
    }

    @Test
    void slowLogKeepsNoSpares() throws IOException {
        log.start();
        for (int i = 0; i < 3; i++) {
            passSeconds(SpareDemand.FILL_SECONDS_MAX + 1);
            log.fill(1);
        }

        log.snapshot();
        log.finishHousekeeping();

        assertThat(disk.list("log")).hasSize(1);
    }

    @Test
    void idleLogFreesItsSparesAndThenWritesNothing() throws IOException {
        log.start().withSpares(3);
        passSeconds(SpareDemand.FILL_SECONDS_MAX);
        assertThat(log.spares()).hasSize(3);

        passSeconds(1);

        assertThat(log.spares()).isEmpty();
        assertThat(disk.marks).contains(StorageMark.SPARES_FREED);
        disk.crashAt(Integer.MAX_VALUE);
        passSeconds(100);
        assertThat(disk.operations()).isEmpty();
        log.checkRecovers(disk.afterKill(), log.durable);
    }

    @Test
    void lowDiskFreesTheSparesAndKeepsNoNewOnes() throws IOException {
        log.start().withSpares(3);

        log.store.reviewSpares(false);
        log.finishHousekeeping();
        assertThat(log.spares()).isEmpty();

        log.withSpares(3);
        assertThat(log.spares()).isEmpty();
    }

    @Test
    void busyLogWithoutAnOldFilePreparesAnEmptySpare() throws IOException {
        log.start().withSpares(1).fill(1);
        log.finishHousekeeping();
        String spare = log.readySpare();
        assertThat(disk.bytes(spare)).isEmpty();
        disk.crashAt(Integer.MAX_VALUE);

        log.writeSmall();

        assertThat(disk.operations()).isNotEmpty().allMatch(each -> each.contains(spare));
        log.checkRecovers(disk.afterKill(), log.durable);
    }

    @Test
    void inspectionDoesNotCallTheNamedSpareObsolete() throws IOException {
        log.start().withSpares(2);

        assertThat(Inspection.of(disk.afterKill()).notes())
                .contains(log.readySpare() + " is needed until the next start, which removes it")
                .doesNotContain(log.readySpare() + " is obsolete");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 4096})
    void losingEitherSlotAfterTheSparesWereFreedIsHarmless(int slot) throws IOException {
        log.start().withSpares(2).store.reviewSpares(false);
        log.finishHousekeeping();
        CrashingDisk image = disk.afterKill();

        image.open("meta", false).write(slot, ByteBuffer.allocate(512));

        log.checkRecovers(image, log.durable);
    }

    @Test
    void closeFreesTheSpares() throws IOException {
        log.start().withSpares(3).close();

        assertThat(log.spares()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @DisabledOnOs(OS.WINDOWS)
    void fileWithAnotherHardLinkKeepsItsContent(boolean linkedAsSpare) throws IOException {
        Path data = root.resolve("data");
        try (RecyclingLog real = new RecyclingLog(new FileDisk(data)).start()) {
            real.fill(4);
            if (linkedAsSpare) {
                real.withSpares(0);
                assertThat(real.spares()).hasSize(4);
            }
            List<Path> links = new ArrayList<>();
            List<byte[]> contents = new ArrayList<>();
            for (String name : real.disk.list("log")) {
                if (!real.newestSegment().endsWith(name)) {
                    links.add(Files.createLink(root.resolve(name), data.resolve("log/" + name)));
                    contents.add(Files.readAllBytes(root.resolve(name)));
                }
            }

            for (int i = 0; i < 3; i++) {
                real.withSpares(4).store.reviewSpares(true);
            }

            for (int i = 0; i < links.size(); i++) {
                assertThat(links.get(i)).hasBinaryContent(contents.get(i));
            }
        }
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void housekeepingNeitherLosesAFileNorHidesALoss() throws IOException {
        try (RecyclingLog real = new RecyclingLog(new FileDisk(root)).start()) {
            real.withSpares(3);
            for (int i = 0; i < 5; i++) {
                real.fill(1);
                assertThat(real.store.lostFiles()).isEmpty();
                real.finishHousekeeping();
                assertThat(real.store.lostFiles()).isEmpty();
            }

            Files.delete(root.resolve("identity"));
            assertThat(real.store.lostFiles()).containsExactly("identity");
            real.withSpares(3).fill(1);
            real.store.prove();
            assertThat(real.store.lostFiles()).containsExactly("identity");
        }
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void deletingTheSparesOfARunningNodeLosesNothing() throws IOException {
        RecyclingLog real = new RecyclingLog(new FileDisk(root));
        try (real) {
            real.start().withSpares(3);
            for (String spare : real.spares()) {
                Files.delete(root.resolve(spare));
            }

            real.fill(2);
            real.store.reviewSpares(true);
            real.withSpares(2).fill(1);
            real.finishHousekeeping();

            assertThat(SegmentName.parse(real.newestSegment().substring(4)).isRecycled())
                    .isTrue();
            assertThat(real.store.lostFiles()).isEmpty();
        }
        try (FileDisk again = new FileDisk(root)) {
            assertThat(Inspection.of(again).isSound()).isTrue();
            assertThat(Inspection.of(again).last()).isEqualTo(real.durable);
        }
    }
}
