package io.zab.server.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.server.Request;
import org.apache.zookeeper.server.persistence.FileTxnLog;
import org.apache.zookeeper.txn.DeleteTxn;
import org.apache.zookeeper.txn.TxnHeader;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OldDataTest {
    @TempDir
    Path directory;

    private final Properties zooCfg = new Properties();

    @BeforeEach
    void configure() {
        zooCfg.putAll(Map.of("dataDir", directory + "/data", "dataLogDir", directory + "/log", "clientPort", "2181"));
    }

    private OldData oldData() throws IOException {
        return new OldData(ZooConfig.of(zooCfg, new Properties()));
    }

    private Path create(String file) throws IOException {
        Files.createDirectories(directory.resolve(file).getParent());
        return Files.writeString(directory.resolve(file), "1");
    }

    @Test
    void restoreIntoDataDirItselfIsRefused() throws IOException {
        create("data/identity");

        assertThatThrownBy(() -> oldData().check(false)).hasMessageContainingAll("one folder too high", "Move");
        assertThatThrownBy(() -> oldData().check(true)).hasMessageContaining("one folder too high");
    }

    @Test
    void restoredNodeIsWarnedAgainstImportingOutdatedData() throws IOException {
        create("log/version-2/log.1");
        create("data/zab/identity");

        assertThatThrownBy(() -> oldData().check(false)).hasMessageContainingAll("restore", "do not import");
    }

    @Test
    void refusalAfterAnExportBackExplainsHowToKeepZookeepersWrites() throws IOException {
        create("data/version-2/log.fa400000028");
        create("data/zab/identity");

        assertThatThrownBy(() -> oldData().check(false))
                .hasMessageContainingAll("export-back", "move " + directory.resolve("data/zab") + " away", "--import")
                .hasMessageNotContaining("outdated");
    }

    @Test
    void importFileInZooCfgNamesTheVariableThatWorks() {
        zooCfg.put("zab.zookeeper.import-file", "tree.bin");

        assertThatThrownBy(() -> ZooConfig.of(zooCfg, new Properties()))
                .hasMessageContaining("ZAB_ZOOKEEPER_IMPORT_FILE");
    }

    @Test
    void folderWithoutSnapshotsOrLogsIsNoData() throws IOException {
        create("data/version-2/currentEpoch");

        assertThat(oldData().check(false)).isFalse();
    }

    @Test
    void logInTheLogDirectoryNeedsAnImport() throws IOException {
        create("log/version-2/log.1");
        create("data/zab/state");

        assertThatThrownBy(() -> oldData().check(false)).hasMessageContainingAll("has not been imported", "--log-dir");
        assertThat(oldData().check(true)).isFalse();
    }

    @Test
    void dataThatZookeeperWroteAfterTheImportIsRefused() throws IOException {
        create("data/version-2/snapshot.a.gz");
        create("data/zab/state");
        oldData().markImported();
        assertThat(oldData().check(false)).as("only joins").isTrue();

        create("log/version-2/log.b");

        assertThatThrownBy(() -> oldData().check(false)).hasMessageContaining("log.b since the import");
        assertThatThrownBy(() -> oldData().check(true)).hasMessageContaining("log.b since the import");
    }

    @Test
    void nodeThatLostItsImportNeverCreatesAnEmptyTree() throws IOException {
        create("data/version-2/snapshot.a");
        oldData().markImported();
        assertThatThrownBy(() -> oldData().check(false)).hasMessageContaining("has not been imported");

        create("data/myid");
        zooCfg.putAll(Map.of("server.1", "a:1:2", "server.2", "b:1:2", "server.3", "c:1:2"));
        assertThat(oldData().check(false)).as("only joins").isTrue();

        create("data/zab/LOCK");
        create("data/zab/left-by-that-start");
        assertThat(oldData().check(false)).as("only joins after a restart").isTrue();
    }

    @Test
    void emptyVolumeIsNotTheResultOfAnImport() throws IOException {
        create("data/version-2/snapshot.a");
        oldData().markImported();
        Files.createDirectories(directory.resolve("data/zab/lost+found"));

        assertThatThrownBy(() -> oldData().check(false)).hasMessageContaining("has not been imported");
    }

    @Test
    void exportThatLacksTheLastWritesOfThisServerIsRefused() throws IOException {
        FileTxnLog log = new FileTxnLog(
                Files.createDirectories(directory.resolve("log/version-2")).toFile());
        FileTxnLog.setPreallocSize(64 << 10);
        for (long zxid = 1; zxid <= 11; zxid++) {
            log.append(new Request(
                    1, 1, OpCode.delete, new TxnHeader(1, 1, zxid, 0, OpCode.delete), new DeleteTxn("/a"), zxid));
        }
        log.commit();
        log.close();

        oldData().checkExport(11);
        // A crash leaves the next log empty, with a part or all of its header, with a torn record, or as zeros.
        byte[] first = Files.readAllBytes(directory.resolve("log/version-2/log.1"));
        for (byte[] left : List.of(
                new byte[0],
                Arrays.copyOf(first, 7),
                Arrays.copyOf(first, 16),
                Arrays.copyOf(first, 40),
                new byte[4096])) {
            Path next = Files.write(directory.resolve("log/version-2/log.c"), left);
            oldData().checkExport(11);
            assertThat(next).hasBinaryContent(left);
        }
        assertThatThrownBy(() -> oldData().checkExport(10)).hasMessageContainingAll("0xa", "0xb", "Export");
    }

    @Test
    void earlierImportDoesNotCountForAnInterruptedOne() throws IOException {
        create("data/version-2/snapshot.a");
        oldData().markImported();

        create("data/zab/LOCK");
        oldData().beginImport();
        create("data/zab/state");

        assertThatThrownBy(() -> oldData().check(false)).hasMessageContaining("has not been imported");
    }
}
