package io.zab.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.PeerId;
import io.zab.Zxid;
import io.zab.message.Configuration;
import io.zab.message.ConfigurationEntry;
import io.zab.message.EpochEnds;
import io.zab.message.FormationId;
import io.zab.message.Recovered;
import io.zab.message.SnapshotHeader;
import io.zab.message.StorageId;
import io.zab.storage.disk.InMemoryDisk;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Interrupts a restore at each disk operation, and starts a node on what is left. */
class RestoreCrashTest {
    private static final Zxid ZXID = Zxid.of(7, 1234);
    private static final PeerId PEER = PeerId.of(1);
    private static final RestoredDirectory RESTORED =
            new RestoredDirectory("new", PEER, new FormationId(new UUID(2, 2)), new StorageId(new UUID(3, 3)), 5_000);

    private final byte[] state = new byte[70_000];
    private BackupFile backup;

    @BeforeEach
    void writeBackup() throws IOException {
        new Random(1).nextBytes(state);
        Configuration old = new Configuration(
                new FormationId(new UUID(1, 1)), new TreeMap<>(Map.of(PeerId.of(4), Histories.STORAGE)), 1_000);
        SnapshotHeader header = new SnapshotHeader(
                ZXID,
                EpochEnds.of(ZXID, 9),
                List.of(new ConfigurationEntry(Zxid.of(1, 0), old, Zxid.of(1, 1))),
                List.of());
        Disk disk = new InMemoryDisk();
        try (OutputStream out = new SnapshotOutput(disk, "backup", header)) {
            out.write(state);
        }
        backup = new BackupFile(disk.open("backup", false), "backup");
    }

    /** Returns whether the node has the restored state. Otherwise it must have nothing. */
    private boolean startsRestored(Disk disk, boolean mustNotBootstrap) throws IOException {
        try (DiskStore store = DiskStore.open(disk, "test", "new", PEER, () -> Histories.NEXT_STORAGE, 64 << 10)) {
            Recovered found = store.recovered();
            if (!found.storage().equals(RESTORED.storage())) {
                assertThat(found.snapshot()).isNull();
                assertThat(found.configurations()).isEmpty();
                assertThat(found.replacesDamaged() || !mustNotBootstrap).isTrue();
                return false;
            }
            assertThat(found.promise().epoch()).isEqualTo(5_000);
            assertThat(found.range().last()).isEqualTo(ZXID);
            assertThat(found.configurations().get(0).configuration())
                    .isEqualTo(new Configuration(
                            RESTORED.clusterId(), new TreeMap<>(Map.of(PEER, RESTORED.storage())), 1_000));
            try (InputStream in = store.openSnapshot(ZXID)) {
                assertThat(in.readAllBytes()).isEqualTo(state);
            }
            return true;
        }
    }

    @Test
    void restoreOfTenMegabytesSyncsItsSnapshotOnce() throws IOException {
        Disk source = new InMemoryDisk();
        try (OutputStream out = new SnapshotOutput(source, "large", backup.header())) {
            out.write(new byte[10 << 20]);
        }
        Disk target = new InMemoryDisk();
        List<String> calls = new ArrayList<>();
        ClassLoader loader = getClass().getClassLoader();
        Disk watched = (Disk) Proxy.newProxyInstance(loader, new Class<?>[] {Disk.class}, (_, method, arguments) -> {
            Object result = method.invoke(target, arguments);
            if (!(result instanceof DiskFile) || !arguments[0].equals(Snapshots.path(ZXID))) {
                return result;
            }
            return Proxy.newProxyInstance(loader, new Class<?>[] {DiskFile.class}, (_, call, values) -> {
                calls.add(call.getName());
                return call.invoke(result, values);
            });
        });

        RESTORED.write(watched, new BackupFile(source.open("large", false), "large"));

        assertThat(calls).containsOnlyOnce("sync");
    }

    @Test
    void crashLeavesTheWholeStateOrADirectoryThatCannotServe() throws IOException {
        for (int operation = 1; ; operation++) {
            CrashingDisk disk = new CrashingDisk();
            disk.crashAt(operation);
            try {
                RESTORED.write(disk, backup);
                assertThat(operation).isGreaterThan(15);
                assertThat(startsRestored(disk.afterPowerLoss(new Random(operation)), true))
                        .isTrue();
                return;
            } catch (CrashingDisk.PowerLoss _) {
                // Until the first file is durable, the directory may be as empty as before the restore.
                boolean begun = disk.operations().contains("folder log");
                startsRestored(disk.afterKill(), begun);
                for (int variant = 0; variant < 8; variant++) {
                    startsRestored(disk.afterPowerLoss(new Random(operation * 1_000_003L + variant * 7_919L)), begun);
                }
            }
        }
    }

    @Test
    void ioErrorLeavesNoFileOpenOrBehind() {
        for (int operation = 1; ; operation++) {
            CrashingDisk disk = new CrashingDisk();
            FailingDisk failing = new FailingDisk(disk, operation);
            try {
                RESTORED.write(failing.disk(), backup);
                assertThat(operation).isGreaterThan(15);
                return;
            } catch (IOException e) {
                RestoredDirectory.undo(disk, ZXID, e);
                assertThat(failing.open()).isEmpty();
                assertThat(disk.names()).isEmpty();
            }
        }
    }
}
