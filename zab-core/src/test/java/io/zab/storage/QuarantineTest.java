package io.zab.storage;

import static io.zab.storage.Histories.append;
import static io.zab.storage.Histories.batch;
import static io.zab.storage.Histories.epoch;
import static io.zab.storage.Histories.open;
import static io.zab.storage.Histories.promise;
import static io.zab.storage.Histories.reopen;
import static io.zab.storage.Histories.z;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.zab.Zxid;
import io.zab.message.EpochEnds;
import io.zab.message.Recovered;
import io.zab.message.SnapshotHeader;
import io.zab.message.StoreOp;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** However a quarantine is interrupted, no file is lost, the old files are never used, and the result is the same. */
class QuarantineTest {
    private static final long SEGMENT_BYTES = 1024;
    private static final int VARIANTS = 6;

    private interface Fault {
        void on(CrashingDisk disk) throws IOException;
    }

    /** A directory with a log, an accepted epoch and a snapshot. Some file names also occur in a new directory. */
    private static CrashingDisk stopped() throws IOException {
        CrashingDisk disk = new CrashingDisk();
        try (DiskStore store = open(disk, SEGMENT_BYTES)) {
            promise(store, 1);
            append(store, epoch(Zxid.NONE, 1), batch(z(1, 0)), batch(z(1, 1)), batch(z(1, 2)));
            SnapshotHeader header = new SnapshotHeader(z(1, 2), EpochEnds.of(z(1, 2), 0), List.of(), List.of());
            try (OutputStream out = store.writeSnapshot(header)) {
                out.write(new byte[100]);
            }
            store.perform(new StoreOp.PublishSnapshot(z(1, 2), Zxid.NONE));
        }
        return disk.afterPowerLoss(new Random(1)); // leaves nothing unsynced
    }

    /** A directory with an accepted epoch and an empty log, so only meta shows that it was ever used. */
    private static CrashingDisk promised() throws IOException {
        CrashingDisk disk = new CrashingDisk();
        try (DiskStore store = open(disk, SEGMENT_BYTES)) {
            promise(store, 1);
        }
        return disk;
    }

    private static void corruptMeta(CrashingDisk disk) {
        for (int copy : new int[] {0, 256, 4096, 4096 + 256}) {
            disk.flip("meta", copy + 20, 4);
        }
    }

    private static Map<String, Fault> faults() {
        Map<String, Fault> faults = new TreeMap<>();
        faults.put("a byte of identity", disk -> disk.flip("identity", 40, 1));
        faults.put("a byte of the log", disk -> disk.flip("log/0000000000000000-1.log", 100, 1));
        faults.put("a byte of the snapshot", disk -> disk.flip(Snapshots.path(z(1, 2)), 150, 1));
        faults.put("all of meta", QuarantineTest::corruptMeta);
        faults.put("condemned", disk -> RollbackMarker.write(disk, "rolled back"));
        faults.put("no identity", disk -> disk.lose("identity"));
        faults.put("no meta", disk -> disk.lose("meta"));
        faults.put("no snapshot", disk -> disk.lose(Snapshots.path(z(1, 2))));
        return faults;
    }

    @Test
    @Tag("long")
    void quarantineCompletesAfterCrashAtAnyOperation() throws IOException {
        for (Map.Entry<String, Fault> fault : faults().entrySet()) {
            CrashingDisk corrupt = stopped();
            fault.getValue().on(corrupt);
            crashEverywhere(corrupt, fault.getKey());
        }
    }

    @Test
    void quarantinesCorruptMetaEvenWhenLogIsEmpty() throws IOException {
        CrashingDisk corrupt = promised();
        corruptMeta(corrupt);
        crashEverywhere(corrupt, "all of meta, and no log");
    }

    /** Once the identity has moved, only the marker remains. It must move too, or it would mark the new directory. */
    @Test
    void quarantineOfEmptyRolledBackDirectoryCompletesAfterCrash() throws IOException {
        CrashingDisk disk = new CrashingDisk();
        open(disk, SEGMENT_BYTES).close();
        RollbackMarker.write(disk, "rolled back");
        crashEverywhere(disk.afterPowerLoss(new Random(1)), "condemned, and empty");
    }

    @Test
    void quarantineKeepsASpareThatHoldsRecordsWithTheOtherFiles() throws IOException {
        CrashingDisk disk = new CrashingDisk();
        new RecyclingLog(disk).start().withSpares(1).writeSmall();
        disk.flip("identity", 40, 1);
        crashEverywhere(disk.afterKill(), "records in a spare");
    }

    /** A power loss may undo the rename, so either name of the segment is correct. */
    @Test
    void quarantineMovesASegmentOnceIfItsRenameWasNotSynced() throws IOException {
        CrashingDisk corrupt = new CrashingDisk();
        RecyclingLog log = new RecyclingLog(corrupt).start().withSpares(1);
        log.writeSmall();
        String spare = log.readySpare();
        log.step();
        assertThat(corrupt.exists(spare)).isFalse();
        List<String> names = List.of("quarantine/1/" + spare, "quarantine/1/" + log.newestSegment());
        corrupt.flip("identity", 40, 1);
        Random random = new Random(1);
        for (int operation = 1; ; operation++) {
            CrashingDisk disk = corrupt.afterKill();
            disk.crashAt(operation);
            try {
                reopen(disk, SEGMENT_BYTES);
                assertThat(operation).isGreaterThan(15);
                return;
            } catch (CrashingDisk.PowerLoss _) {
                for (int variant = 0; variant < VARIANTS; variant++) {
                    CrashingDisk after = disk.afterPowerLoss(random);
                    checkRecovers(after, Map.of(), "crash at " + operation);
                    assertThat(names)
                            .filteredOn(after::exists)
                            .as("crash at %s", operation)
                            .hasSize(1);
                }
            }
        }
    }

    private static void crashEverywhere(CrashingDisk corrupt, String where) throws IOException {
        Map<String, byte[]> before = Quarantined.files(corrupt);
        before.values().removeIf(bytes -> bytes.length == 0); // empty files hold nothing to lose
        Random random = new Random(where.hashCode());
        for (int operation = 1; ; operation++) {
            CrashingDisk disk = corrupt.afterKill();
            disk.crashAt(operation);
            try {
                reopen(disk, SEGMENT_BYTES);
                assertThat(operation).isGreaterThan(15);
                return;
            } catch (CrashingDisk.PowerLoss _) {
                String at = where + ", crash at " + disk.operations().get(operation - 1);
                checkRecovers(disk.afterKill(), before, at + ", killed");
                killedAndThenWithoutPower(disk.afterKill(), before, at, random);
                for (int variant = 0; variant < VARIANTS; variant++) {
                    checkRecovers(disk.afterPowerLoss(random), before, at + ", power loss " + variant);
                }
            }
        }
    }

    /** The next process sees what a killed one left in the page cache, but a power loss can still remove it. */
    private static void killedAndThenWithoutPower(
            CrashingDisk killed, Map<String, byte[]> before, String where, Random random) throws IOException {
        for (int variant = 0; variant < VARIANTS; variant++) {
            CrashingDisk disk = killed.afterKill();
            disk.crashAt(1 + random.nextInt(60));
            String at = where + ", killed, and then a power loss ";
            try (DiskStore store = reopen(disk, SEGMENT_BYTES)) {
                at += "after the start, " + store.recovered().storage();
                CrashingDisk later = disk.afterPowerLoss(random);
                later.crashAt(Integer.MAX_VALUE);
                try (DiskStore again = open(later, SEGMENT_BYTES)) {
                    assertThat(again.recovered().storage()).as(at).isEqualTo(Histories.NEXT_STORAGE);
                    Quarantined.check(again, later, before, at);
                }
            } catch (CrashingDisk.PowerLoss _) {
                at += "at " + disk.operations().get(disk.operations().size() - 1);
                checkRecovers(disk.afterPowerLoss(random), before, at);
            }
        }
    }

    private static void checkRecovers(CrashingDisk disk, Map<String, byte[]> before, String where) throws IOException {
        disk.crashAt(Integer.MAX_VALUE);
        try (DiskStore store = reopen(disk, SEGMENT_BYTES)) {
            Quarantined.check(store, disk, before, where);
            assertThat(disk.exists("quarantine/2")).as(where).isFalse();
            promise(store, 3);
        }
        try (DiskStore store = open(disk, SEGMENT_BYTES)) {
            assertThat(store.recovered().storage()).as(where).isEqualTo(Histories.NEXT_STORAGE);
            assertThat(store.recovered().quarantine()).as(where).isEqualTo(1);
            assertThat(store.recovered().promise().epoch()).as(where).isEqualTo(3);
        }
    }

    @Test
    void quarantineOnFullDiskLosesNothingAndResumesAtNextStart() throws IOException {
        CrashingDisk corrupt = stopped();
        corrupt.flip("identity", 40, 1);
        Map<String, byte[]> before = Quarantined.files(corrupt);
        for (int change = 1; ; change++) {
            CrashingDisk disk = corrupt.afterKill();
            int at = change;
            FullDisk full = new FullDisk(disk, at);
            try {
                reopen(full.disk(), SEGMENT_BYTES).close();
                assertThat(change).isGreaterThan(10);
                return;
            } catch (Exception refused) {
                assertThat(refused).as("change %s", change).hasMessageContaining("No space left");
            }
            checkRecovers(disk, before, "full at change " + change);
        }
    }

    /** Fails every operation that adds a directory entry, starting with a given one. */
    private static final class FullDisk {
        private static final Set<String> CHANGES = Set.of("createFolder", "rename", "open");
        private final CrashingDisk on;
        private int left;

        FullDisk(CrashingDisk on, int at) {
            this.on = on;
            this.left = at;
        }

        Disk disk() {
            return (Disk) Proxy.newProxyInstance(
                    QuarantineTest.class.getClassLoader(), new Class<?>[] {Disk.class}, (_, method, arguments) -> {
                        boolean takesSpace = CHANGES.contains(method.getName())
                                && (!method.getName().equals("open") || (boolean) arguments[1]);
                        if (takesSpace && --left <= 0) {
                            throw new IOException("No space left on device");
                        }
                        try {
                            return method.invoke(on, arguments);
                        } catch (InvocationTargetException e) {
                            throw e.getCause();
                        }
                    });
        }
    }

    /** A read error may be temporary, such as a loose cable. */
    @Test
    void readErrorDoesNotCauseQuarantine() throws IOException {
        CrashingDisk disk = stopped();
        List<String> names = disk.names();
        Disk unreadable = (Disk) Proxy.newProxyInstance(
                QuarantineTest.class.getClassLoader(), new Class<?>[] {Disk.class}, (_, method, arguments) -> {
                    Object result = method.invoke(disk, arguments);
                    return result instanceof DiskFile file
                                    && String.valueOf(arguments[0]).startsWith("log/")
                            ? new Unreadable(file)
                            : result;
                });
        assertThatThrownBy(() -> reopen(unreadable, SEGMENT_BYTES))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("Input/output error");
        assertThat(disk.names()).isEqualTo(names);
        try (DiskStore store = reopen(disk, SEGMENT_BYTES)) {
            assertThat(store.recovered().storage()).isEqualTo(Histories.STORAGE);
        }
    }

    private record Unreadable(DiskFile file) implements DiskFile {
        @Override
        public int read(long position, ByteBuffer bytes) throws IOException {
            throw new IOException("Input/output error");
        }

        @Override
        public void write(long position, ByteBuffer bytes) throws IOException {
            file.write(position, bytes);
        }

        @Override
        public long size() throws IOException {
            return file.size();
        }

        @Override
        public void setSize(long size) throws IOException {
            file.setSize(size);
        }

        @Override
        public void sync() throws IOException {
            file.sync();
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }

    @Test
    void eachQuarantineUsesANewFolder() throws IOException {
        CrashingDisk disk = stopped();
        disk.flip("identity", 40, 1);
        Map<String, byte[]> first = Quarantined.files(disk);
        reopen(disk, SEGMENT_BYTES).close();
        disk.flip("identity", 41, 1);
        byte[] second = disk.bytes("identity");
        try (DiskStore store = reopen(disk, SEGMENT_BYTES)) {
            assertThat(store.recovered().quarantine()).isEqualTo(2);
        }
        first.forEach(
                (name, bytes) -> assertThat(disk.bytes("quarantine/1/" + name)).isEqualTo(bytes));
        assertThat(disk.bytes("quarantine/2/identity")).isEqualTo(second);
        assertThat(Inspection.of(disk).quarantine()).containsExactly("quarantine/1", "quarantine/2");
    }

    @Test
    void directoryWithOnlyQuarantineLeftStillCountsAsReplacement() throws IOException {
        CrashingDisk disk = stopped();
        disk.flip("identity", 40, 1);
        reopen(disk, SEGMENT_BYTES).close();
        disk.names().stream().filter(name -> !name.startsWith("quarantine/")).forEach(disk::lose);
        try (DiskStore store = open(disk, SEGMENT_BYTES)) {
            assertThat(store.recovered().replacesDamaged()).isTrue();
        }
    }

    @Test
    void completelyEmptiedDirectoryCountsAsNew() throws IOException {
        CrashingDisk disk = stopped();
        disk.flip("identity", 40, 1);
        reopen(disk, SEGMENT_BYTES).close();
        CrashingDisk emptied = new CrashingDisk();
        try (DiskStore store = open(emptied, SEGMENT_BYTES)) {
            assertThat(store.recovered()).isEqualTo(Recovered.empty(Histories.STORAGE));
        }
    }

    /** An interrupted quarantine looks the same, so the message names both causes. */
    @Test
    void missingIdentityBesideOldQuarantineReportsBothPossibleCauses() throws IOException {
        CrashingDisk disk = stopped();
        disk.flip("identity", 40, 1);
        try (DiskStore store = reopen(disk, SEGMENT_BYTES)) {
            promise(store, 5);
        }
        disk.lose("identity");
        assertThat(Inspection.of(disk).notes().toString()).contains("or the file was deleted");

        assertThat(linesWhile(() -> reopen(disk, SEGMENT_BYTES).close()))
                .singleElement()
                .asString()
                .contains("the file identity is missing and the folder quarantine exists: a quarantine was"
                        + " interrupted, or the file was deleted")
                .contains("moved to quarantine/2")
                .contains("the quarantined files may be deleted");
    }

    private interface Action {
        void run() throws IOException;
    }

    /** Captures the warnings that recovery logs. */
    private static List<String> linesWhile(Action action) throws IOException {
        Logger logger = (Logger) LoggerFactory.getLogger(Recovery.class);
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        logger.addAppender(lines);
        logger.setLevel(Level.WARN);
        try {
            action.run();
        } finally {
            logger.detachAppender(lines);
            logger.setLevel(null);
        }
        return lines.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
    }

    @Test
    void inspectionReportsInterruptedQuarantineWithoutChanges() throws IOException {
        CrashingDisk disk = stopped();
        disk.flip("identity", 40, 1);
        disk.crashAt(12);
        assertThatThrownBy(() -> reopen(disk, SEGMENT_BYTES)).isInstanceOf(CrashingDisk.PowerLoss.class);
        CrashingDisk killed = disk.afterKill();
        assertThat(killed.exists("quarantine/1/identity")).isTrue();
        List<String> names = killed.names();
        Inspection inspection = Inspection.of(killed);
        assertThat(inspection.isSound()).isFalse();
        assertThat(inspection.notes().toString())
                .contains("interrupted", "The next start quarantines the remaining files");
        assertThat(inspection.quarantine()).containsExactly("quarantine/1");
        assertThat(killed.names()).isEqualTo(names);
    }
}
