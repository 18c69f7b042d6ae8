package io.zab.runtime;

import static io.zab.runtime.BackupNodes.LONG;
import static io.zab.runtime.BackupNodes.NOW;
import static io.zab.runtime.BackupNodes.ONE;
import static io.zab.runtime.BackupNodes.THREE;
import static io.zab.runtime.BackupNodes.contents;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Backups;
import io.zab.DeadlinePassedException;
import io.zab.PeerId;
import io.zab.VoterChange;
import io.zab.ZabException;
import io.zab.ZabNode;
import io.zab.Zxid;
import io.zab.runtime.BackupNodes.Running;
import io.zab.runtime.BackupNodes.State;
import io.zab.runtime.backup.RestoreEpoch;
import io.zab.storage.Inspection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class RestoreTest extends BackupFixture {
    private Zxid backUpSingleNode() {
        Running source = nodes.start("old", 1, ONE);
        source.write("kept");
        Zxid zxid = source.backUp(file);
        source.node().close();
        return zxid;
    }

    /** Starts a node alone, writes once and stops it. */
    private Zxid writeOnce(String directory) {
        Running running = nodes.start(directory, 1, ONE);
        Zxid zxid = running.write("in " + directory);
        running.node().close();
        return zxid;
    }

    private void assertRefused(Runnable restore, Class<?> type, String... message) throws IOException {
        Map<String, String> before = contents(root);
        assertThatThrownBy(restore::run).isInstanceOf(type).hasMessageContainingAll(message);
        assertThat(contents(root)).isEqualTo(before);
    }

    @Test
    void zxidsExceedThoseOfTheOldClusterAndOfEarlierRestores() {
        backUpSingleNode();
        writeOnce("old");
        Zxid old = writeOnce("old");

        long first = nodes.restore(file, "first", NOW, 0);
        writeOnce("first");
        Zxid inFirst = writeOnce("first");
        nodes.restore(file, "second", NOW.plusSeconds(600), 0);
        Zxid inSecond = writeOnce("second");
        nodes.restore(file, "third", Instant.EPOCH, inSecond.epoch());
        Zxid inThird = writeOnce("third");

        assertThat(List.of(old, Zxid.of(first, Zxid.MAX_COUNTER), inFirst, inSecond, inThird))
                .isSorted()
                .doesNotHaveDuplicates();
    }

    @Test
    void backupOfARecentlyRestoredClusterNeedsEpochAboveAndThenRepeatsNoZxid() throws IOException {
        backUpSingleNode();
        nodes.restore(file, "first", NOW, 0);
        Path recent = file.resolveSibling("recent");
        Running first = nodes.start("first", 1, ONE);
        first.backUp(recent);
        first.node().close();
        Zxid inFirst = writeOnce("first");

        assertRefused(() -> nodes.restore(recent, "second", NOW.plusSeconds(600), 0), ZabException.class, "epochAbove");
        nodes.restore(recent, "second", NOW.plusSeconds(600), inFirst.epoch());
        Zxid inSecond = writeOnce("second");
        nodes.restore(file, "third", NOW.plusSeconds(1200), 0);
        Zxid inThird = writeOnce("third");
        nodes.restore(recent, "fourth", NOW.plus(Duration.ofHours(3)), 0);
        Zxid inFourth = writeOnce("fourth");

        assertThat(List.of(inFirst, inSecond, inThird, inFourth))
                .extracting(Zxid::epoch)
                .isSorted()
                .doesNotHaveDuplicates();
    }

    @Test
    @Tag("long")
    void successiveRestoresOnTheRealClockGetRisingEpochs() {
        Zxid zxid = backUpSingleNode();

        long first = Backups.restore(file, root.resolve("first"), "default", 1, zxid, 0);
        long second = Backups.restore(file, root.resolve("second"), "default", 1, zxid, 0);

        assertThat(second).isGreaterThan(first);
        assertThat(writeOnce("second").epoch()).isGreaterThan(second);
    }

    @Test
    void restoredNodeGrowsToThreeVotersThatServeWithoutIt() {
        backUpSingleNode();
        State state = nodes.stateOf(file);
        nodes.restore(file, "1", NOW, 0);
        Running second = nodes.start("2", 2, THREE);
        Running third = nodes.start("3", 3, THREE);
        Running first = nodes.start("1", 1, THREE);
        assertThat(first.state()).isEqualTo(state);
        assertThat(first.node().admin().members().voters()).containsExactly(PeerId.of(1));

        assertThat(first.node()
                        .admin()
                        .change(VoterChange.create().add(2, 3), LONG)
                        .join()
                        .voters())
                .hasSize(3);
        first.node().close();

        assertThat(second.state()).isEqualTo(state);
        third.write("new");
        assertThat(second.state().lines()).extracting(Journal.Line::text).containsExactly("kept", "new");
    }

    @Test
    void oldNodeCannotJoinEvenUnderTheSameClusterName() throws IOException {
        Running source = nodes.start("old-1", 1, THREE);
        Running survivor = nodes.start("old-2", 2, THREE);
        nodes.start("old-3", 3, THREE);
        source.write("kept");
        source.backUp(file);
        survivor.awaitDurable(source.write("lost"));
        nodes.close();
        Inspection before = Inspection.of(root.resolve("old-2"));
        nodes.restore(file, "1", NOW, 0);

        Running restored = nodes.start("1", 1, THREE);
        ZabNode old = nodes.start("old-2", 2, THREE).node();
        restored.write("new");

        BackupNodes.await(
                "the refusal",
                () -> old.status().peers().stream()
                        .anyMatch(peer -> String.valueOf(peer.error()).contains("two clusters were formed")));
        assertThatThrownBy(restored.node().admin().change(VoterChange.create().add(2), Duration.ofMillis(500))::join)
                .hasMessageContaining("were not changed");
        assertThat(old.status().ready()).isFalse();
        assertThat(restored.state().lines()).extracting(Journal.Line::text).containsExactly("kept", "new");
        old.close();
        assertThat(Inspection.of(root.resolve("old-2")))
                .extracting(Inspection::storage, Inspection::last, Inspection::promise)
                .containsExactly(before.storage(), before.last(), before.promise());
    }

    @Test
    void nodeWithoutMountsOrDynamicMembershipIsRestoredUnderANewNameAndId() {
        try (RuntimeCluster old = RuntimeCluster.ready("old")) {
            old.node(1).propose(Journal.bytes("kept"), LONG).join();
            Zxid zxid = old.node(2).admin().backup(file, LONG).join();
            Backups.restore(file, root.resolve("7"), "new", 7, zxid, RestoreEpoch.MAX);
        }
        Journal journal = new Journal();
        try (ZabNode node = ZabNode.builder()
                .cluster("new")
                .id(7)
                .peers("7=a:1")
                .dataDir(root.resolve("7"))
                .diskReserve(0)
                .transport(nodes.network.transport(7))
                .stateMachine(journal)
                .start()) {
            assertThat(node.propose(Journal.bytes("new"), LONG).join().zxid().epoch())
                    .isGreaterThan(RestoreEpoch.MAX);
            assertThat(journal.texts()).containsExactly("kept", "new");
        }
    }

    @Test
    void acceptsANewVolume() throws IOException {
        backUpSingleNode();
        Files.createDirectories(root.resolve("volume/lost+found"));
        Files.createDirectories(root.resolve("volume/log/lost+found"));

        nodes.restore(file, "volume", NOW, 0);

        assertThat(Inspection.of(root.resolve("volume")).isSound()).isTrue();
    }

    @Test
    void refusesEveryTruncationExtensionAndFlippedByte() throws IOException {
        Zxid zxid = backUpSingleNode();
        byte[] intact = Files.readAllBytes(file);
        List<byte[]> broken = new ArrayList<>(List.of(Arrays.copyOf(intact, intact.length + 1)));
        for (int i = 0; i < intact.length; i++) {
            broken.add(Arrays.copyOf(intact, i));
            for (int mask : new int[] {0x03, 0x80}) {
                byte[] flipped = intact.clone();
                flipped[i] = (byte) (flipped[i] ^ mask);
                broken.add(flipped);
            }
        }
        for (byte[] bytes : broken) {
            Files.write(file, bytes);
            assertThatThrownBy(() -> Backups.verify(file))
                    .isInstanceOf(ZabException.class)
                    .hasMessageContaining("not a complete backup");
            assertThatThrownBy(() -> Backups.restore(file, root.resolve("new"), "new", 1, zxid, 0))
                    .hasMessageContaining("not a complete backup");
        }
        assertThat(root.resolve("new")).doesNotExist();
    }

    @Test
    void refusesBadArgumentsAndWritesNothing() throws IOException {
        Zxid zxid = backUpSingleNode();
        Path target = root.resolve("new");
        Class<?> refused = ZabException.class;

        assertRefused(
                () -> Backups.restore(file, target, "new", 1, zxid.plus(1), 0),
                refused,
                "Everything after " + zxid + " is lost",
                "confirm with " + zxid);
        assertRefused(() -> Backups.restore(file, target, "new", 1, zxid, RestoreEpoch.MAX + 1), refused, "268435456");
        assertRefused(() -> nodes.restore(file, "old", NOW, 0), refused, "not an empty");
        assertRefused(() -> nodes.restore(file, "backups/backup", NOW, 0), refused, "not an empty");
        assertRefused(
                () -> Backups.restore(root.resolve("none"), target, "new", 1, zxid, 0), refused, "does not exist");
        assertRefused(() -> Backups.restore(root.resolve("old"), target, "new", 1, zxid, 0), refused, "is not a file");
        assertRefused(() -> Backups.restore(file, target, "a\nb", 1, zxid, 0), IllegalArgumentException.class, "name");
        assertRefused(() -> Backups.restore(file, target, "new", 0, zxid, 0), IllegalArgumentException.class, "id 0");
        assertRefused(() -> Backups.restore(file, target, "new", 1, zxid, -1), IllegalArgumentException.class, "-1");
    }

    @Test
    void interruptedRestoreDoesNotStartAsAnEmptyCluster() throws IOException {
        backUpSingleNode();
        nodes.restore(file, "1", NOW, 0);
        Files.delete(root.resolve("1/identity"));

        ZabNode node = nodes.start("1", 1, ONE).node();

        assertThat(node.status().quarantine()).isEqualTo("quarantine/1");
        assertThatThrownBy(node.readBarrier(Duration.ofMillis(500))::join)
                .hasCauseInstanceOf(DeadlinePassedException.class);
    }
}
