package io.zab.runtime;

import static io.zab.runtime.BackupNodes.NOW;
import static io.zab.runtime.BackupNodes.ONE;
import static io.zab.runtime.BackupNodes.THREE;
import static io.zab.runtime.BackupNodes.contents;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Backups;
import io.zab.SalvagePlan;
import io.zab.StoredTransaction;
import io.zab.Transaction;
import io.zab.Zxid;
import io.zab.runtime.BackupNodes.Running;
import io.zab.runtime.BackupNodes.State;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Reads single records, salvages up to a chosen one without the state machines, and restores the result. */
@Tag("integration")
class PartialSalvageTest extends BackupFixture {
    private static final class Fragile extends Journal {
        volatile Zxid failedAt;

        @Override
        public synchronized byte[] apply(Transaction transaction) {
            if (transaction.payload().get(0) == '!') {
                failedAt = transaction.zxid();
                throw new ArithmeticException("bad release");
            }
            return super.apply(transaction);
        }
    }

    private Path data() {
        return root.resolve("1");
    }

    private void salvage(Zxid upTo) throws IOException {
        Files.deleteIfExists(file);
        Backups.salvageUpTo(data(), Backups.planSalvage(data(), upTo), file);
        assertThat(Backups.verify(file)).isEqualTo(upTo);
    }

    @Test
    void recoversFromATransactionThatThrows() throws IOException {
        Fragile fragile = new Fragile();
        Running node = nodes.start("1", 1, ONE, fragile, _ -> {});
        node.write("kept");
        State kept = node.state();
        assertThat(node.node().propose(Journal.bytes("!\033\\é"))).failsWithin(BackupNodes.LONG);
        node.node().close();
        Zxid bad = fragile.failedAt;
        Zxid good = new Zxid(bad.value() - 1);
        var before = contents(data());

        assertThat(node.node().status().failure()).hasMessageContainingAll("zab record " + bad, "--up-to " + good);
        assertThatThrownBy(() -> Backups.salvage(data(), new Fragile(), List.of(BackupNodes.sum()), file))
                .hasMessageContaining("--up-to " + good);
        StoredTransaction stored = Backups.readRecord(data(), bad);
        assertThat(stored.mount()).isZero();
        assertThat(stored.transaction().proposer().value()).isEqualTo(1);
        assertThat(stored.payloadText()).isEqualTo("!\\x1b\\x5c\\xc3\\xa9");
        assertThat(Backups.planSalvage(data(), good).describeLoss())
                .startsWith("A salvage keeps the history up to " + good)
                .contains("acknowledged writes");
        salvage(good);
        assertThat(contents(data())).isEqualTo(before);

        nodes.restore(file, "new", NOW, 0);
        Running restored = nodes.start("new", 1, THREE, new Fragile(), _ -> {});
        assertThat(restored.state()).isEqualTo(kept);
        assertThat(nodes.start("new-2", 2, THREE).state()).isEqualTo(kept);
        assertThat(restored.write("next")).isGreaterThan(bad);
    }

    @Test
    void endsInsideABatch() throws IOException {
        Running node = nodes.start("1", 1, ONE);
        var writes = IntStream.range(0, 200)
                .mapToObj(i -> node.node().propose(Journal.bytes("w" + i)))
                .toList();
        writes.get(199).join();
        node.node().close();
        Zxid end = writes.get(150).join().zxid();

        salvage(end);

        assertThat(Backups.readRecord(data(), end).payloadText()).isEqualTo("w150");
        assertThat(nodes.stateOf(file).lines()).isEqualTo(node.journal().lines().subList(0, 151));
    }

    @Test
    void usesAnOlderSnapshotWhileTheLogAfterItExists() throws IOException {
        Running node = nodes.start("1", 1, ONE, new Journal(), builder -> builder.snapshotEvery(10, 1 << 30));
        List<Zxid> zxids = new ArrayList<>();
        BackupNodes.await("four snapshots", () -> {
            zxids.add(node.write("x"));
            return node.journal().snapshots() >= 4;
        });
        node.node().close();

        for (int kept : List.of(1, zxids.size() - 8, zxids.size())) {
            salvage(zxids.get(kept - 1));
            assertThat(nodes.stateOf(file))
                    .isEqualTo(new State(node.journal().lines().subList(0, kept), kept));
        }
    }

    @Test
    void refusesPositionsThatTheDirectoryLacks() {
        Running node = nodes.start("1", 1, ONE, new Journal(), builder -> builder.snapshotEvery(5, 1 << 30));
        Zxid first = node.write("first");
        BackupNodes.await("the deletion of the first segment", () -> {
            node.write("x".repeat(20_000));
            return Files.notExists(data().resolve("log/0000000000000000-1.log"))
                    && node.journal().snapshots() > 4;
        });
        node.node().close();

        assertThatThrownBy(() -> Backups.planSalvage(data(), first)).hasMessageContaining("no longer holds");
        assertThatThrownBy(() -> Backups.readRecord(data(), first)).hasMessageContaining("no longer holds");
        assertThatThrownBy(() -> Backups.planSalvage(data(), Zxid.of(99, 1))).hasMessageContaining("no record 99:1");
    }

    @Test
    void namesTheCorruptionThatHidesARecord() throws IOException {
        Running node = nodes.start("1", 1, ONE);
        node.write("first");
        Zxid second = node.write("second");
        node.write("third");
        node.node().close();
        Path segment = data().resolve("log/0000000000000000-1.log");
        Files.writeString(segment, Files.readString(segment, ISO_8859_1).replace("second", "sekond"), ISO_8859_1);

        assertThatThrownBy(() -> Backups.readRecord(data(), second))
                .hasMessageContaining("0-1.log")
                .hasMessageNotContaining("Check the zxid");
    }

    @Test
    void refusesAPlanThatUnderstatesTheLoss() {
        Running node = nodes.start("1", 1, ONE);
        Zxid first = node.write("first");
        node.node().close();
        SalvagePlan stale = Backups.planSalvage(data(), first);
        Running again = nodes.start("1", 1, ONE);
        again.write("second");
        again.node().close();

        assertThatThrownBy(() -> Backups.salvageUpTo(data(), stale, file)).hasMessageContaining("accepted plan");
        assertThatThrownBy(() -> Backups.planSalvage(data(), Zxid.NONE)).hasMessageContaining("did not exist yet");
        assertThat(file.getParent()).isEmptyDirectory();
    }

    @Test
    void secondSalvageDoesNotRepeatTheTokensOfLostEpochs() throws IOException {
        Running old = nodes.start("1", 1, ONE);
        Zxid kept = old.write("kept");
        State state = old.state();
        old.node().close();
        salvage(kept);
        Files.move(data(), root.resolve("old"));
        nodes.restore(file, "1", NOW, 1 << 27);
        Running second = nodes.start("1", 1, ONE);
        Zxid lost = second.write("lost");
        second.node().close();

        salvage(kept);

        assertThatThrownBy(() -> nodes.restore(file, "new", NOW, 0)).hasMessageContaining("tokens could repeat");
        nodes.restore(file, "new", NOW, Backups.planSalvage(data(), kept).highestEpoch());
        Running third = nodes.start("new", 1, ONE);
        assertThat(third.state()).isEqualTo(state);
        assertThat(third.write("new")).isGreaterThan(lost);
    }
}
