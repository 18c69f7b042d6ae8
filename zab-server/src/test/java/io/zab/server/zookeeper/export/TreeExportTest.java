package io.zab.server.zookeeper.export;

import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.server.cli.CommandRun;
import io.zab.server.program.ExitStatus;
import io.zab.server.zookeeper.export.TreeExport.Tolerance;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.server.DataTree;
import org.apache.zookeeper.server.Request;
import org.apache.zookeeper.server.ZooKeeperServer;
import org.apache.zookeeper.server.persistence.FileTxnSnapLog;
import org.apache.zookeeper.server.persistence.SnapStream;
import org.apache.zookeeper.txn.CreateSessionTxn;
import org.apache.zookeeper.txn.TxnHeader;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each test changes its own copy of the files of one real server: an export is either complete or refused. */
@Tag("long")
class TreeExportTest {
    // The server wrote snapshot.0, log.1, snapshot.4, log.5, log.200000001, and log.200000003 with three records.
    private static final String LAST_LOG = "log.200000003";
    private static final long LAST_ZXID = 0x200000005L;

    @TempDir
    static Path original;

    private static byte[] complete;

    @TempDir
    Path directory;

    private Path data;
    private Path files;
    private Path out;

    @BeforeAll
    static void writeSource() throws Exception {
        try (SourceServer source = new SourceServer(original, original)) {
            source.create("/a", "/b", "/c");
            source.snapshot();
            source.create("/d", "/e");
            source.beginEpoch(2);
            source.create("/f", "/g");
            source.server.getZKDatabase().rollLog();
            source.create("/h", "/i", "/j");
        }
        Path file = original.resolve("tree.bin");
        assertThat(TreeExport.run(original, null, file, Set.of()))
                .isEqualTo(new ExportReport(LAST_ZXID, 12, 0, 0, List.of()));
        complete = Files.readAllBytes(file);
    }

    @BeforeEach
    void copySource() throws IOException {
        data = directory.resolve("data");
        files = Files.createDirectories(data.resolve("version-2"));
        out = Files.createDirectory(directory.resolve("out")).resolve("tree.bin");
        for (Path file : list(original.resolve("version-2"))) {
            Files.copy(file, files.resolve(file.getFileName()));
        }
    }

    @Test
    void exportIsDeterministicAndChangesNothingElse() throws IOException {
        Files.createFile(data.resolve("initialize"));
        Map<Path, String> before = fingerprint(data);

        TreeExport.run(files, null, out, Set.of());

        assertThat(out).hasBinaryContent(complete);
        assertThat(list(out.getParent())).containsExactly(out);
        assertThat(fingerprint(data)).isEqualTo(before);
    }

    @Test
    void commandPrintsJson() throws Exception {
        assertThat(CommandRun.expect(ExitStatus.DONE, "zookeeper", "export", "--from", data, "--out", out, "--json")
                        .out())
                .contains("\"zxid\":\"0x200000005\",\"nodes\":12,\"skippedEphemeralNodes\":0,\"skippedQuotas\":0");
    }

    @Test
    void commandKeepsAnExistingFile() throws Exception {
        Files.writeString(out, "precious");

        assertThat(CommandRun.expect(ExitStatus.FAILED, "zookeeper", "export", "--from", data, "--out", out)
                        .err())
                .startsWith("Cannot export: " + out + " already exists");
        assertThat(out).hasContent("precious");
    }

    @ParameterizedTest
    @EnumSource(names = {"GZIP", "SNAPPY"})
    void readsCompressedSnapshotsAndDetectsTheirCorruption(SnapStream.StreamMode mode) throws IOException {
        String name = "snapshot.4" + mode.getFileExtension();
        SnapStream.setStreamMode(mode);
        try (OutputStream compressed =
                SnapStream.getOutputStream(files.resolve(name).toFile(), false)) {
            Files.copy(files.resolve("snapshot.4"), compressed);
        } finally {
            SnapStream.setStreamMode(SnapStream.StreamMode.CHECKED);
        }
        delete("snapshot.4", "snapshot.0", "log.1");

        assertThat(assertComplete()).isEmpty();
        edit(name, bytes -> flip(bytes, bytes.length / 2));
        assertRefused(name + " is corrupt");
    }

    @Test
    void findsLogsOnlyInTheGivenLogDirectory() throws IOException {
        Path logs = Files.createDirectories(directory.resolve("logs/version-2"));
        for (Path file : list(files)) {
            if (file.getFileName().toString().startsWith("log.")) {
                Files.move(file, logs.resolve(file.getFileName()));
            }
        }

        assertRefused("has no transaction log", "--log-dir");
        TreeExport.run(data, logs.getParent(), out, Set.of());
        assertThat(out).hasBinaryContent(complete);
        Files.delete(out);
        Files.copy(logs.resolve("log.1"), files.resolve("log.1"));
        edit("log.1", bytes -> zeroFrom(bytes, recordOffsets(bytes).get(2)));
        assertRefused("a log is missing", "--log-dir");
        assertThatThrownBy(() -> TreeExport.run(data, logs, out, Set.of())).hasMessageContaining("both");
    }

    @Test
    void refusesWrongDirectories() throws IOException {
        assertThatThrownBy(() -> TreeExport.run(data.resolve("typo"), null, out, Set.of()))
                .hasMessageContaining("typo is not a directory");
        assertThatThrownBy(() -> TreeExport.run(data, null, out.resolve("tree.bin"), Set.of()))
                .hasMessageContaining("is not a writable directory");
        assertThatThrownBy(() -> TreeExport.run(data, null, files.resolve("tree.bin"), Set.of()))
                .hasMessageContaining("among ZooKeeper's own files");
        delete("snapshot.0", "snapshot.4");
        assertRefused("has no ZooKeeper snapshot");
        delete("log.1", "log.5", "log.200000001", LAST_LOG);
        assertRefused("has no ZooKeeper snapshot");
    }

    @Test
    void corruptSnapshotIsReplacedOnlyIfTheLogsCompleteAnOlderOne() throws IOException {
        edit("snapshot.4", bytes -> flip(bytes, bytes.length / 2));

        assertThat(assertComplete()).singleElement().asString().contains("snapshot.4 is corrupt");
        delete("log.1");
        assertRefused("snapshot.4 is corrupt", "transactions are missing");
        delete("log.5");
        assertRefused("snapshot.4 is corrupt", "the logs lack its zxid 0x4");
        delete("snapshot.0");
        assertRefused("snapshot.4 is corrupt", "no older snapshot is intact");
    }

    @Test
    void corruptOrTruncatedSnapshotNeverChangesTheExport() throws IOException {
        byte[] intact = Files.readAllBytes(files.resolve("snapshot.4"));
        for (int offset = 0; offset < intact.length; offset += 29) {
            Files.write(files.resolve("snapshot.4"), flip(intact.clone(), offset));
            assertComplete();
            Files.write(files.resolve("snapshot.4"), Arrays.copyOf(intact, offset));
            assertComplete();
        }
    }

    @Test
    void snapshotThatHoldsLaterWritesNeedsTheirLog() throws IOException {
        Files.move(files.resolve("snapshot.4"), files.resolve("snapshot.2"));

        assertThat(assertComplete()).isEmpty();
        delete("log.5", "log.200000001", LAST_LOG);
        edit("log.1", bytes -> zeroFrom(bytes, recordOffsets(bytes).get(3)));
        assertRefused("a log is missing", "reaches zxid 0x4");
    }

    @ParameterizedTest
    @ValueSource(strings = {"log.200000001", "log.5"})
    void refusesAMissingLog(String log) throws IOException {
        delete(log);

        // Zxids cannot show that the end of an epoch is missing.
        assertRefused(log.equals("log.5") ? "does not match ZooKeeper's digest" : "transactions are missing");
    }

    @Test
    void wrongDigestCanBeAccepted() throws Exception {
        delete("log.5");

        CommandRun run = CommandRun.expect(
                ExitStatus.DONE, "zookeeper", "export", "--from", data, "--out", out, "--ignore-digest");

        assertThat(run.out()).contains("exported 10 nodes");
        assertThat(run.err()).contains("Warning: Accepted on request", "digest");
    }

    @Test
    void refusesALogThatWasCompressed() throws IOException {
        Files.move(files.resolve(LAST_LOG), files.resolve(LAST_LOG + ".gz"));

        assertRefused("renamed or compressed");
    }

    @Test
    void refusesEveryCorruptByteOfALog() throws IOException {
        byte[] intact = Files.readAllBytes(files.resolve(LAST_LOG));
        List<Integer> records = recordOffsets(intact);
        for (int offset = records.get(1); offset < records.get(3); offset++) {
            Files.write(files.resolve(LAST_LOG), flip(intact.clone(), offset));
            assertThatThrownBy(this::readLastLog).hasMessageContaining(LAST_LOG + " is corrupt at offset");
        }
        assertRefused(LAST_LOG + " is corrupt at offset " + records.get(2));
        Files.write(files.resolve(LAST_LOG), flip(intact.clone(), 0));
        assertRefused("not a transaction log");
    }

    @Test
    void refusesARecordThatHidesLaterOnes() throws IOException {
        byte[] intact = Files.readAllBytes(files.resolve(LAST_LOG));
        List<Integer> records = recordOffsets(intact);

        byte[] zeroed = intact.clone();
        Arrays.fill(zeroed, records.get(1), records.get(2), (byte) 0);
        Files.write(files.resolve(LAST_LOG), zeroed);
        assertRefused("data follows a stretch of zeros");

        ByteBuffer.wrap(intact).putLong(records.get(1), 1234).putInt(records.get(1) + Long.BYTES, 9000);
        Files.write(files.resolve(LAST_LOG), intact);
        assertRefused("length or end is wrong");
    }

    @Test
    void dropsARecordThatACrashToreAtAnyByte() throws IOException {
        byte[] intact = Files.readAllBytes(files.resolve(LAST_LOG));
        List<Integer> records = recordOffsets(intact);
        for (int offset = records.get(2) + Long.BYTES; offset < records.get(3); offset++) {
            Files.write(files.resolve(LAST_LOG), zeroFrom(intact.clone(), offset));
            assertThat(readLastLog()).isEqualTo("2 records, TORN");
        }

        ExportReport report = TreeExport.run(data, null, out, Set.of());

        assertThat(report.zxid()).isEqualTo(LAST_ZXID - 1);
        assertThat(report.nodes()).isEqualTo(11);
        assertThat(report.warnings()).singleElement().asString().contains(LAST_LOG + " is incomplete");
    }

    @Test
    void tornRecordFromAnEarlierCrashLosesNothing() throws IOException {
        edit("log.5", bytes -> {
            ByteBuffer.wrap(bytes, recordOffsets(bytes).get(2), 13)
                    .putLong(77)
                    .putInt(50)
                    .put((byte) 1);
            return bytes;
        });

        assertThat(assertComplete()).isEmpty();
    }

    @Test
    void truncatedLogIsRefusedUnlessAccepted() throws IOException {
        edit(LAST_LOG, bytes -> Arrays.copyOf(bytes, recordOffsets(bytes).get(1) + 30));

        assertRefused(LAST_LOG + " is truncated", "--accept-truncated-log");
        assertThat(TreeExport.run(data, null, out, Set.of(Tolerance.TRUNCATED_LOG))
                        .zxid())
                .isEqualTo(LAST_ZXID - 2);
        Files.delete(out);
        edit(LAST_LOG, _ -> new byte[0]);
        assertRefused(LAST_LOG + " is truncated");
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void refusesAnIdleRunningServerAndExportsItOnceItHasStopped() throws Exception {
        try (SourceServer restarted = new SourceServer(data, data)) {
            restarted.create("/k");
            assertRefused(
                    "ZooKeeper is still running",
                    "process " + ProcessHandle.current().pid());
        }

        assertThat(TreeExport.run(data, null, out, Set.of()))
                .isEqualTo(new ExportReport(LAST_ZXID + 2, 13, 0, 0, List.of()));
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void pidFileCountsOnlyWhileItsServerLives() throws Exception {
        Process server = new ProcessBuilder("sh", "-c", "echo; read line", "-Dzookeeper.log.dir=logs").start();
        try {
            assertThat(server.getInputStream().read()).isEqualTo('\n');
            Files.writeString(data.resolve("zookeeper_server.pid"), Long.toString(server.pid()));
            assertRefused("ZooKeeper is still running", "zookeeper_server.pid");
        } finally {
            server.destroyForcibly().waitFor();
        }

        assertComplete();
    }

    @Test
    void detectsFilesThatChangeDuringTheExport() throws IOException {
        SourceFiles written = SourceFiles.list(data, null, out.getParent());
        Files.setLastModifiedTime(files.resolve(LAST_LOG), FileTime.fromMillis(0));
        assertThatThrownBy(written::requireStopped).hasMessageContaining("changed during the export");

        SourceFiles rolled = SourceFiles.list(data, null, out.getParent());
        Files.createFile(files.resolve("log.200000006"));
        assertThatThrownBy(rolled::requireStopped).hasMessageContaining("changed during the export");
    }

    @Test
    void tellsSessionsOfHighServerIdsFromTtls() throws Exception {
        DataTree tree = new DataTree();
        ConcurrentHashMap<Long, Integer> sessions = new ConcurrentHashMap<>();
        for (long session :
                List.of(0xff00_0012_3456_0000L, 0xff12_3456_789a_0000L, 0x8000_0012_3456_0000L, 0x91L << 56)) {
            sessions.put(session, 1000);
            tree.createNode("/ephemeral" + session, null, OPEN_ACL_UNSAFE, session, -1, 0, 0);
        }
        tree.createNode("/orphan", null, OPEN_ACL_UNSAFE, 0xff12_3456_789a_0001L, -1, 0, 0);
        tree.createNode("/ttl", null, OPEN_ACL_UNSAFE, 0xff00_0000_0000_1000L, -1, 0, 0);
        tree.createNode("/ttl-3.5.3", null, OPEN_ACL_UNSAFE, 0x8000_0000_0000_1000L, -1, 0, 0);

        ExportReport report = exportCrafted(tree, sessions, 1);

        assertThat(report.skippedEphemeralNodes()).isEqualTo(5);
        assertThat(report.nodes()).isEqualTo(4);
    }

    @Test
    void warnsAboutSchemesThatZabCannotAuthenticate() throws Exception {
        DataTree tree = new DataTree();
        for (String path : List.of("/one", "/two")) {
            tree.createNode(path, null, List.of(new ACL(31, new Id("ldap", "ann"))), 0, -1, 0, 0);
        }
        tree.createNode("/hbase", null, List.of(new ACL(31, new Id("sasl", "hbase"))), 0, -1, 0, 0);

        assertThat(exportCrafted(tree, new ConcurrentHashMap<>(), 1).warnings())
                .satisfiesExactly(
                        sasl -> assertThat(sasl).contains("Kerberos", "/hbase."),
                        ldap -> assertThat(ldap).contains("\"ldap\"", "/one and 1 more."));
    }

    @Test
    void warnsAboutAChangeOfEpochThatNoDigestConfirms() throws Exception {
        ZooKeeperServer.setDigestEnabled(false);
        Path source;
        try {
            source = craft(new DataTree(), new ConcurrentHashMap<>(), 0x300000001L);
        } finally {
            ZooKeeperServer.setDigestEnabled(true);
        }

        assertThat(TreeExport.run(source, null, out, Set.of()).warnings())
                .singleElement()
                .asString()
                .contains("A new epoch begins after zxid 0x0");
    }

    private ExportReport exportCrafted(DataTree tree, ConcurrentHashMap<Long, Integer> sessions, long logged)
            throws IOException {
        return TreeExport.run(craft(tree, sessions, logged), null, out, Set.of());
    }

    /** Stores a tree that no default server would create, and a log with one record. */
    private Path craft(DataTree tree, ConcurrentHashMap<Long, Integer> sessions, long logged) throws IOException {
        Path source = directory.resolve("crafted");
        FileTxnSnapLog store = new FileTxnSnapLog(source.toFile(), source.toFile());
        store.save(tree, sessions, false);
        int type = ZooDefs.OpCode.createSession;
        store.append(new Request(1, 0, type, new TxnHeader(1, 0, logged, 0, type), new CreateSessionTxn(1000), logged));
        store.commit();
        store.close();
        return source;
    }

    private String readLastLog() throws IOException {
        try (LogReader reader = new LogReader(files.resolve(LAST_LOG), files.resolve(LAST_LOG))) {
            int records = 0;
            while (reader.next() != null) {
                records++;
            }
            return records + " records, " + reader.tail();
        }
    }

    /** Checks that the export equals that of the intact files, and returns its warnings. */
    private List<String> assertComplete() throws IOException {
        ExportReport report = TreeExport.run(data, null, out, Set.of());
        assertThat(out).hasBinaryContent(complete);
        Files.delete(out);
        return report.warnings();
    }

    private void assertRefused(String... phrases) throws IOException {
        assertThatThrownBy(() -> TreeExport.run(data, null, out, Set.of()))
                .isInstanceOf(ExportException.class)
                .hasMessageContainingAll(phrases);
        assertThat(list(out.getParent())).isEmpty();
    }

    /** Returns the offset of each record of a log, and the offset after the last one. */
    private static List<Integer> recordOffsets(byte[] log) {
        List<Integer> offsets = new ArrayList<>();
        int offset = 16;
        for (int length = -1; length != 0; offset += 13 + length) {
            offsets.add(offset);
            length = ByteBuffer.wrap(log).getInt(offset + Long.BYTES);
        }
        return offsets;
    }

    private static byte[] flip(byte[] bytes, int offset) {
        bytes[offset] ^= 0x04;
        return bytes;
    }

    private static byte[] zeroFrom(byte[] bytes, int offset) {
        Arrays.fill(bytes, offset, bytes.length, (byte) 0);
        return bytes;
    }

    private void edit(String name, UnaryOperator<byte[]> change) throws IOException {
        Files.write(files.resolve(name), change.apply(Files.readAllBytes(files.resolve(name))));
    }

    private void delete(String... names) throws IOException {
        for (String name : names) {
            Files.delete(files.resolve(name));
        }
    }

    private static List<Path> list(Path folder) throws IOException {
        try (Stream<Path> entries = Files.list(folder)) {
            return entries.toList();
        }
    }

    private static Map<Path, String> fingerprint(Path folder) throws IOException {
        Map<Path, String> prints = new TreeMap<>();
        for (Path file : list(folder)) {
            if (Files.isDirectory(file)) {
                prints.putAll(fingerprint(file));
            } else {
                prints.put(file, Files.getLastModifiedTime(file) + " " + Arrays.hashCode(Files.readAllBytes(file)));
            }
        }
        return prints;
    }
}
