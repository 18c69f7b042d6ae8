package io.zab.runtime.continuous;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.ZabException;
import io.zab.Zxid;
import io.zab.message.Batch;
import io.zab.message.FormationId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Writes log files from made-up batches, and reads them back. The first backup is at 1:3, at 1,000 ms. */
class CopiedLogTest {
    private CopyingNode node;
    private Path first;

    @TempDir
    Path root;

    @BeforeEach
    void start() throws IOException {
        node = new CopyingNode(root, 1);
        first = node.backUp();
        node.copy();
    }

    private ClusterFiles files() throws IOException {
        return ClusterFiles.of(root);
    }

    private Zxid reach(Moment moment) throws IOException {
        return files().reach(moment).end().zxid();
    }

    private static Moment at(long millis) {
        return new Moment.AtTime(Instant.ofEpochMilli(millis));
    }

    static List<Batch> batchesOf(Period period) throws IOException {
        List<Batch> batches = new ArrayList<>();
        try (Period.Cursor log = period.openLog()) {
            for (Batch batch = log.next(); batch != null; batch = log.next()) {
                batches.add(batch);
            }
        }
        return batches;
    }

    private static void flip(Path file, int offset) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[offset] ^= 1;
        Files.write(file, bytes);
    }

    @Test
    void headHasTheSpecifiedBytes() {
        ByteBuffer head = LogFile.encodeHead(CopyingNode.CLUSTER, CopyingNode.FIRST, new byte[] {7});

        assertThat(HexFormat.of().formatHex(head.array()))
                .isEqualTo("5a434c01" + "92f99808" + "00000031" + "00000000000000010000000000000002"
                        + "0000000400000003" + "0000000b" + "00000000000003e8" + "07");
    }

    @Test
    void timeStopsBeforeTheFirstLaterRecordAndZxidInsideABatch() throws IOException {
        node.write(2_000, 3_000, 4_000);
        node.copy();

        assertThat(reach(at(1_000))).isEqualTo(Zxid.of(1, 3));
        assertThat(reach(at(2_999))).isEqualTo(Zxid.of(1, 5));
        assertThat(reach(at(3_000))).isEqualTo(Zxid.of(1, 7));
        assertThat(reach(at(4_000))).isEqualTo(Zxid.of(1, 9));
        assertThat(reach(Moment.parse("1:6"))).isEqualTo(Zxid.of(1, 6));
        assertThat(batchesOf(files().reach(Moment.END))).isEqualTo(node.ownLog);
    }

    @Test
    void momentOutsideTheFilesIsRefusedWithWhatTheyCover() throws IOException {
        node.write(2_000);
        node.apply(CopyingNode.nextEpoch(node.applied.position(), 12, 3_000));
        node.copy();

        for (Moment moment :
                List.of(at(999), at(3_001), Moment.parse("1:2"), Moment.parse("1:6"), Moment.parse("2:1"))) {
            assertThatThrownBy(() -> reach(moment))
                    .hasMessageContainingAll(
                            "do not cover " + moment, "1:3 (1970-01-01T00:00:01Z) to 2:0 (1970-01-01T00:00:03Z)");
        }
    }

    @Test
    void backupAfterAClockWentBackIsNotUsedForAnEarlierTime() throws IOException {
        node.write(2_000, 9_000, 3_000);
        node.backUp();
        node.write(4_000, 10_000);
        node.copy();

        assertThat(reach(at(5_000))).isEqualTo(Zxid.of(1, 5));
    }

    @Test
    void momentsNeedAnOffset() {
        Moment utc = Moment.parse("2027-01-10T02:00:00Z");

        assertThat(List.of("2027-01-10T03:00:00+01:00", "2027-01-10 02:00:00,000+00:00", "2027-01-10T02:00Z"))
                .allSatisfy(text -> assertThat(Moment.parse(text)).isEqualTo(utc));
        assertThatThrownBy(() -> Moment.parse("2027-01-10T02:00:00")).hasMessageContaining("with its offset");
    }

    @Test
    void fileThatIsCutAtAnyByteEndsAtABatchAndIsNotCalledCorrupt() throws IOException {
        node.write(2_000, 3_000);
        node.copy();
        Path file = node.logFiles().getLast();
        byte[] whole = Files.readAllBytes(file);
        int batchBytes = node.ownLog.getFirst().lengthBytes();

        for (int length = 0; length < whole.length; length++) {
            for (int padded : new int[] {length, whole.length}) {
                Files.write(file, Arrays.copyOf(Arrays.copyOf(whole, length), padded));
                ClusterFiles files = files();

                assertThat(files.reach(Moment.END).end().zxid())
                        .isEqualTo(Zxid.of(1, length < whole.length - batchBytes ? 3 : 5));
                assertThat(files.damaged()).isEmpty();
            }
        }
    }

    @Test
    void corruptionBeforeTheLastBatchIsNamedAndNeverBridged() throws IOException {
        node.write(2_000, 3_000, 4_000);
        node.copy();
        Path file = node.logFiles().getLast();
        int lastBatch = (int) Files.size(file) - node.ownLog.getLast().lengthBytes();

        for (int offset = 0; offset < lastBatch; offset++) {
            flip(file, offset);
            assertThatThrownBy(() -> reach(Moment.END))
                    .as("at byte %d", offset)
                    .hasMessageContainingAll("are missing", file + " is corrupt at byte");
            assertThat(files().furthest().end().zxid()).isLessThanOrEqualTo(Zxid.of(1, 5));
            flip(file, offset);
        }
    }

    @Test
    void batchThatIsMissingFromAFileIsNotSkipped() throws IOException {
        node.write(2_000, 3_000, 4_000);
        node.copy();
        Path file = node.logFiles().getLast();
        byte[] bytes = Files.readAllBytes(file);
        int batchBytes = node.ownLog.getFirst().lengthBytes();
        System.arraycopy(bytes, bytes.length - batchBytes, bytes, bytes.length - 2 * batchBytes, batchBytes);
        Files.write(file, bytes);

        assertThat(files().furthest().end().zxid()).isEqualTo(Zxid.of(1, 5));
    }

    @Test
    void missingFileIsAGapUntilAnotherNodeOrALaterBackupCoversIt() throws IOException {
        CopyingNode other = new CopyingNode(root.resolve("elsewhere"), 2);
        node.write(2_000);
        node.copy();
        node.layouts = new byte[] {1};
        node.write(3_000);
        node.copy();
        Zxid end = node.write(4_000);
        node.copy();
        Files.delete(node.logFiles().getFirst());
        assertThatThrownBy(() -> reach(Moment.END)).hasMessageContaining("are missing");

        other.write(2_000);
        other.copy();
        assertThat(batchesOf(files().reach(Moment.END))).isEqualTo(node.ownLog);

        Files.delete(other.logFiles().getFirst());
        node.backUp();
        assertThat(reach(Moment.END)).isEqualTo(end);
        assertThatThrownBy(() -> reach(at(3_500))).hasMessageContaining("do not cover");
    }

    @Test
    void corruptBackupIsReplacedByAnEarlierOneAndItsLog() throws IOException {
        node.write(2_000);
        Path second = node.backUp();
        Zxid end = node.write(3_000);
        node.copy();
        flip(second, (int) Files.size(second) - 30);
        ClusterFiles files = files();

        Period period = files.reach(Moment.END);

        assertThat(period.backup()).isEqualTo(first);
        assertThat(period.end().zxid()).isEqualTo(end);
        assertThat(files.damaged()).containsOnlyKeys(second);
    }

    @Test
    void filesOfTwoClustersNeverMix() throws IOException {
        Path named = root.resolve("main-" + CopyingNode.CLUSTER);
        CopyingNode own = new CopyingNode(named, 1);
        own.backUp();
        CopyingNode foreign = new CopyingNode(named, 2, new FormationId(new UUID(9, 9)));
        foreign.write(2_000);
        foreign.copy();

        assertThat(ClusterFiles.of(named).reach(Moment.END).end().zxid()).isEqualTo(Zxid.of(1, 3));
        assertThatThrownBy(this::files).hasMessageContaining("2 clusters");
    }

    @Test
    void epochThatWasLedTwiceDoesNotContinueTheOtherLeadersLog() throws IOException {
        CopyingNode other = new CopyingNode(root, 2);
        node.apply(CopyingNode.nextEpoch(node.applied.position(), 12, 2_000));
        node.backUp();
        other.apply(CopyingNode.nextEpoch(other.applied.position(), 13, 2_000));
        other.write(3_000);
        other.copy();

        assertThat(files().furthest().end().zxid()).isEqualTo(Zxid.of(2, 0));
    }

    @Test
    void restartContinuesFromTheNodesOwnLogAfterATornEnd() throws IOException {
        node.write(2_000);
        node.copy();
        Files.write(node.logFiles().getLast(), new byte[] {0, 0, 1}, StandardOpenOption.APPEND);
        node.write(3_000, 4_000, 5_000, 6_000, 7_000);
        node.restartAt(node.applied.position(), 1 << 20);
        node.write(8_000);
        node.copy();

        assertThat(batchesOf(files().reach(Moment.END))).isEqualTo(node.ownLog);
        assertThat(new BackupNeedOf(node).reason()).isNull();
    }

    @Test
    void uncommittedEndOfTheNodesOwnLogIsNotCopied() throws IOException {
        node.restartAt(CopyingNode.FIRST, 0);
        Zxid committed = node.write(2_000);
        Position diverging = node.applied.position();
        node.ownLog.add(CopyingNode.next(diverging, 1, 2_500));
        node.copy();
        assertThat(reach(Moment.END)).isEqualTo(committed);

        // The next leader drops that record, but the node's log is not truncated yet.
        node.applied.add(CopyingNode.nextEpoch(diverging, 12, 3_000), true);
        node.copy();

        assertThat(files().furthest().end().zxid()).isEqualTo(committed);
    }

    @Test
    void copyThatHasFallenBehindTheNodesLogAsksForABackup() throws IOException {
        node.restartAt(CopyingNode.FIRST, 0);
        node.write(2_000, 3_000);
        node.ownLog.clear();
        node.copy();
        BackupNeedOf need = new BackupNeedOf(node);
        assertThat(need.reason()).contains("no backup leads to the log after 1:7");

        node.backUp();
        Zxid end = node.write(4_000);
        node.copy();

        assertThat(need.reason()).isNull();
        assertThat(reach(Moment.END)).isEqualTo(end);
        assertThat(files().periods()).hasSize(2);
    }

    @Test
    void rolledBackNodeDoesNotContinueItsEarlierFiles() throws IOException {
        node.write(2_000, 3_000);
        node.copy();
        node.ownLog.clear();
        node.restartAt(CopyingNode.FIRST, 1 << 20);
        node.apply(CopyingNode.nextEpoch(node.applied.position(), 12, 4_000));
        node.write(5_000);
        node.copy();

        assertThat(batchesOf(files().reach(Moment.END))).isEqualTo(node.ownLog);
    }

    @Test
    void longLogAsksForABackupInProportionToTheLastOne() throws IOException {
        BackupNeed need = new BackupNeed();

        need.onBackup(Zxid.of(1, 3), 100, 0);
        assertThat(need.check(node.target, node.applied, 60 << 20, _ -> true)).isNull();
        assertThat(need.check(node.target, node.applied, 70 << 20, _ -> true)).contains("replay");
        need.onBackup(Zxid.of(1, 3), 100 << 20, 70 << 20);
        assertThat(need.check(node.target, node.applied, 460 << 20, _ -> true)).isNull();
        assertThat(need.check(node.target, node.applied, 480 << 20, _ -> true)).contains("replay");
    }

    @Test
    void logFilesGoWithTheOldestBackupThatNeedsThem() throws IOException {
        node.write(2_000);
        Path second = node.backUp();
        node.write(3_000);
        node.backUp();
        node.copy();
        LogCleanup.deleteUnneeded(node.folder);
        assertThat(node.logFiles()).hasSize(3);

        Files.move(first, first.resolveSibling("keep-" + first.getFileName()));
        LogCleanup.deleteUnneeded(node.folder);
        assertThat(node.logFiles()).hasSize(2);
        assertThat(reach(at(2_500))).isEqualTo(Zxid.of(1, 5));

        Files.delete(second);
        LogCleanup.deleteUnneeded(node.folder);
        assertThat(node.logFiles())
                .singleElement()
                .satisfies(file -> assertThat(file).hasSize(48));
        assertThat(reach(at(3_000))).isEqualTo(Zxid.of(1, 7));
    }

    @Test
    void newerFormatIsRefusedByName() throws IOException {
        Path file = node.logFiles().getLast();
        byte[] head = Files.readAllBytes(file);
        head[3] = 2;
        CRC32C crc = new CRC32C();
        crc.update(head, 0, 4);
        crc.update(head, 8, head.length - 8);
        ByteBuffer.wrap(head).putInt(4, (int) crc.getValue());
        Files.write(file, head);

        assertThatThrownBy(this::files).isInstanceOf(ZabException.class).hasMessageContaining("newer version");
    }

    /** What the schedule learns after the copy has begun anew. */
    private static final class BackupNeedOf {
        private final BackupNeed need = new BackupNeed();
        private final CopyingNode node;

        BackupNeedOf(CopyingNode node) {
            this.node = node;
            need.demand(node.copier.takeStart(), null, 1);
        }

        String reason() throws IOException {
            return need.check(node.target, node.applied, 0, _ -> true);
        }
    }
}
