package io.zab.runtime;

import static io.zab.runtime.BackupNodes.NOW;
import static io.zab.runtime.BackupNodes.ONE;
import static io.zab.runtime.BackupNodes.contents;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Backups;
import io.zab.DataDirectoryException;
import io.zab.SalvagePlan;
import io.zab.Zxid;
import io.zab.runtime.BackupNodes.Running;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Salvages a directory with corruption in each kind of file, and restores the result. */
@Tag("long")
class CorruptSalvageTest extends BackupFixture {
    private static final long NEVER = 100_000;

    private final List<String> texts = new ArrayList<>();
    private final List<Zxid> zxids = new ArrayList<>();

    private Path data() {
        return root.resolve("1");
    }

    private Running start(long snapshotEvery) {
        return nodes.start("1", 1, ONE, new Journal(), builder -> builder.snapshotEvery(snapshotEvery, 1 << 30));
    }

    private void write(Running node) {
        texts.add("write " + texts.size() + "." + "x".repeat(20_000));
        zxids.add(node.write(texts.get(texts.size() - 1)));
    }

    private void fill() {
        Running node = start(NEVER);
        for (int i = 0; i < 12; i++) {
            write(node);
        }
        node.node().close();
    }

    private List<Path> list(String folder) throws IOException {
        try (Stream<Path> files = Files.list(data().resolve(folder))) {
            return files.sorted().toList();
        }
    }

    private static void flip(Path file, int offset) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[offset] ^= 1;
        Files.write(file, bytes);
    }

    private void corruptWrite(int number) throws IOException {
        for (Path segment : list("log")) {
            int offset = Files.readString(segment, StandardCharsets.ISO_8859_1).indexOf("write " + number + ".");
            if (offset >= 0) {
                flip(segment, offset);
            }
        }
    }

    private Zxid salvage(Path directory, Zxid confirmation) {
        return Backups.salvage(directory, new Journal(), List.of(BackupNodes.sum()), file, confirmation);
    }

    /** Checks the refusals, then confirms. The backup must hold exactly the writes up to the plan's zxid. */
    private SalvagePlan salvageAndCheck(Path directory) throws IOException {
        Map<String, String> before = contents(data());
        SalvagePlan plan = Backups.planSalvage(directory);
        var mounts = List.of(BackupNodes.sum());

        assertThatThrownBy(() -> Backups.salvage(directory, new Journal(), mounts, file))
                .isInstanceOf(DataDirectoryException.class)
                .hasMessageContainingAll(plan.describeLoss(), "pass " + plan.zxid() + " as acceptLossAfter");
        assertThatThrownBy(() -> salvage(directory, plan.zxid().plus(1))).hasMessageContaining("the confirmation is");
        assertThat(file.getParent()).isEmptyDirectory();
        assertThat(Backups.salvage(directory, new Journal(), mounts, file, plan.zxid()))
                .isEqualTo(plan.zxid());

        assertThat(contents(data())).isEqualTo(before);
        int kept = (int) zxids.stream().filter(it -> !it.isAfter(plan.zxid())).count();
        assertThat(nodes.stateOf(file).lines()).extracting(Journal.Line::text).isEqualTo(texts.subList(0, kept));
        return plan;
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 6, 11})
    void keepsEveryWriteBeforeACorruptRecord(int number) throws IOException {
        fill();
        corruptWrite(number);

        SalvagePlan plan = salvageAndCheck(data());

        assertThat(plan.zxid().plus(1)).isEqualTo(zxids.get(number));
        assertThat(plan.lastKnownZxid()).isGreaterThanOrEqualTo(zxids.get(11));
        assertThat(plan.describeLoss())
                .contains(".log is corrupt", "after " + plan.zxid() + " is lost", "up to " + plan.lastKnownZxid());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void stopsAtAMissingSegment(boolean newest) throws IOException {
        fill();
        Path missing = list("log").get(newest ? list("log").size() - 1 : 1);
        Files.delete(missing);

        assertThat(salvageAndCheck(data()).zxid().value())
                .isEqualTo(Long.parseLong(missing.getFileName().toString().substring(0, 16), 16));
    }

    @ParameterizedTest
    @ValueSource(strings = {"identity", "meta"})
    void keepsEverythingIfAFileWithoutRecordsIsCorrupt(String name) throws IOException {
        fill();
        Files.writeString(data().resolve(name), "overwritten");

        SalvagePlan plan = salvageAndCheck(data());

        assertThat(plan.zxid()).isGreaterThanOrEqualTo(zxids.get(11));
        assertThat(plan.describeLoss()).contains(name + " is corrupt", "show no later record");
    }

    @Test
    void keepsEverythingIfIdentityAndMetaAreMissing() throws IOException {
        fill();
        Files.delete(data().resolve("identity"));
        Files.delete(data().resolve("meta"));

        assertThat(salvageAndCheck(data()).zxid()).isGreaterThanOrEqualTo(zxids.get(11));
    }

    @Test
    void fallsBackToTheOlderSnapshot() throws IOException {
        Running node = start(5);
        BackupNodes.await("the deletion of the first segment", () -> {
            write(node);
            return Files.notExists(data().resolve("log/0000000000000000-1.log"));
        });
        node.node().close();
        List<Path> snapshots = list("snapshots").stream()
                .filter(path -> path.toString().endsWith(".snap"))
                .toList();
        flip(snapshots.get(snapshots.size() - 1), 300);

        assertThat(salvageAndCheck(data()).describeLoss()).contains(".snap is corrupt");
    }

    @Test
    void salvagesQuarantinedFilesAndPointsToThem() throws IOException {
        fill();
        corruptWrite(6);
        start(NEVER).node().close();

        assertThatThrownBy(() -> Backups.planSalvage(data())).hasMessageContaining("quarantine/1: salvage that folder");
        assertThat(salvageAndCheck(data().resolve("quarantine/1")).zxid().plus(1))
                .isEqualTo(zxids.get(6));
    }

    @Test
    void restoreDoesNotRepeatTheTokensOfLostEpochs() throws IOException {
        Running old = nodes.start("old", 1, ONE);
        old.write("old");
        old.backUp(root.resolve("first"));
        old.node().close();
        nodes.restore(root.resolve("first"), "1", NOW, 1 << 27);
        fill();
        flip(list("log").get(0), 70);
        SalvagePlan plan = Backups.planSalvage(data());
        assertThat(plan.zxid().epoch()).isLessThan(1000);
        assertThat(plan.highestEpoch()).isEqualTo(zxids.get(11).epoch());
        salvage(data(), plan.zxid());

        assertThatThrownBy(() -> nodes.restore(file, "new", NOW, 0))
                .hasMessageContainingAll("fencing tokens could repeat", "at least " + plan.highestEpoch());
        nodes.restore(file, "new", NOW, plan.highestEpoch());
        assertThat(nodes.start("new", 1, ONE).write("new")).isGreaterThan(plan.lastKnownZxid());
    }
}
