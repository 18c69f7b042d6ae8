package io.zab.testkit.internal.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.storage.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

class SimDiskTest {
    private final SimDisk disk = new SimDisk("disk", new SplittableRandom(7));

    private void write(String name, String text, boolean sync) throws IOException {
        try (DiskFile file = disk.open(name, true)) {
            file.write(0, ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)));
            if (sync) {
                file.sync();
            }
        }
    }

    private String read(String name) throws IOException {
        try (DiskFile file = disk.open(name, false)) {
            ByteBuffer bytes = ByteBuffer.allocate((int) file.size());
            file.read(0, bytes);
            return new String(bytes.array(), StandardCharsets.UTF_8);
        }
    }

    @Test
    void processCrashKeepsUnsyncedWrites() throws IOException {
        write("a", "text", false);
        disk.processCrash();
        assertThat(read("a")).isEqualTo("text");
    }

    @Test
    void powerLossKeepsSyncedDataAndNames() throws IOException {
        write("a", "text", true);
        disk.syncDirectory("");
        write("a", "next", false);
        disk.powerLossLosingAllUnsynced();
        assertThat(read("a")).isEqualTo("text");
    }

    @Test
    void lostFileDoesNotReturnUnderItsFormerNameOnceItsFolderIsSynced() throws IOException {
        write("a", "text", true);
        disk.syncDirectory("");
        disk.rename("a", "b");
        disk.corrupt(new Rot("the file is gone", "b", 0, new byte[0], null));

        disk.syncDirectory("");
        disk.powerLossLosingAllUnsynced();

        assertThat(disk.list("")).isEmpty();
    }

    @Test
    void ignoredSyncsLoseDataUntilTheNextPowerLoss() throws IOException {
        write("a", "text", true);
        disk.syncDirectory("");
        disk.lie();
        write("a", "lost", true);
        write("b", "lost", true);
        disk.syncDirectory("");
        disk.powerLossLosingAllUnsynced();
        assertThat(disk.list("")).containsExactly("a");
        assertThat(read("a")).isEqualTo("text");

        write("a", "kept", true);
        disk.powerLossLosingAllUnsynced();
        assertThat(read("a")).isEqualTo("kept");
    }

    @Test
    void becomeRestoresAnEarlierImage() throws IOException {
        write("a", "text", true);
        disk.syncDirectory("");
        SimDisk image = disk.copy(true, new SplittableRandom(1));
        write("a", "next", true);
        write("b", "more", true);
        disk.syncDirectory("");
        disk.become(image);
        write("a", "lost", false);
        disk.powerLossLosingAllUnsynced();
        assertThat(disk.list("")).containsExactly("a");
        assertThat(read("a")).isEqualTo("text");
        disk.become(image);
        assertThat(read("a")).isEqualTo("text");
    }

    @Test
    void truncatingACopyLeavesTheOriginal() throws IOException {
        write("a", "text", true);
        SimDisk copy = disk.copy(false, new SplittableRandom(1));
        try (DiskFile file = copy.open("a", false)) {
            file.setSize(2);
            file.setSize(4);
            ByteBuffer bytes = ByteBuffer.allocate(4);
            file.read(0, bytes);
            assertThat(bytes.array()).containsExactly('t', 'e', 0, 0);
        }
        assertThat(read("a")).isEqualTo("text");
    }

    @Test
    void exactCopyKeepsSyncStateAndIsIndependent() throws IOException {
        write("a", "text", true);
        disk.syncDirectory("");
        write("a", "next", false);
        write("b", "more", true);
        disk.rename("b", "c");
        SimDisk copy = disk.exactCopy(new SplittableRandom(1));
        try (DiskFile file = copy.open("c", false)) {
            file.write(0, ByteBuffer.wrap("MORE".getBytes(StandardCharsets.UTF_8)));
        }
        copy.processCrash();
        assertThat(copy.list("")).containsExactly("a", "c");
        copy.powerLossLosingAllUnsynced();
        assertThat(copy.list("")).containsExactly("a");
        assertThat(read("a")).isEqualTo("next");
        assertThat(read("c")).isEqualTo("more");
    }

    @Test
    void nameIsLostUnlessFolderWasSynced() throws IOException {
        write("a", "text", true);
        disk.powerLossLosingAllUnsynced();
        assertThat(disk.exists("a")).isFalse();
    }

    @Test
    void renameIsLostUnlessFolderWasSynced() throws IOException {
        write("a", "text", true);
        disk.syncDirectory("");
        disk.rename("a", "b");
        disk.powerLossLosingAllUnsynced();
        assertThat(disk.list("")).containsExactly("a");
    }

    @Test
    void durablyRenamedFileLosesItsOldName() throws IOException {
        disk.createFolder("log");
        disk.createFolder("old");
        disk.syncDirectory("");
        write("log/a", "text", true);
        disk.rename("log/a", "old/a");
        disk.syncDirectory("old");
        disk.syncDirectory("log");
        disk.powerLossLosingAllUnsynced();
        assertThat(disk.files()).containsExactly("old/a");
    }

    @Test
    void fileIsLostWithItsFolder() throws IOException {
        disk.createFolder("log");
        write("log/a", "text", true);
        disk.syncDirectory("log");
        disk.powerLossLosingAllUnsynced();
        assertThat(disk.list("log")).isEmpty();
        assertThat(disk.exists("log")).isFalse();
    }

    @Test
    void powerLossMayTearAMultiSectorWrite() throws IOException {
        boolean torn = false;
        for (int seed = 0; seed < 200 && !torn; seed++) {
            SimDisk one = new SimDisk("disk", new SplittableRandom(seed));
            try (DiskFile file = one.open("a", true)) {
                file.setSize(2048);
                file.sync();
                one.syncDirectory("");
                file.write(0, ByteBuffer.wrap("x".repeat(2048).getBytes(StandardCharsets.UTF_8)));
            }
            one.powerLoss();
            try (DiskFile file = one.open("a", false)) {
                ByteBuffer bytes = ByteBuffer.allocate(2048);
                file.read(0, bytes);
                String text = new String(bytes.array(), StandardCharsets.UTF_8);
                torn = text.contains("x") && text.contains("\0");
            }
        }
        assertThat(torn).isTrue();
    }

    /** Returns the contents after a failed sync, and after a subsequent power loss. */
    private static String afterAFailedSync(int seed) throws IOException {
        SimDisk one = new SimDisk("disk", new SplittableRandom(seed));
        try (DiskFile file = one.open("a", true)) {
            file.write(0, ByteBuffer.wrap("old".getBytes(StandardCharsets.UTF_8)));
            file.sync();
            one.syncDirectory("");
            file.write(0, ByteBuffer.wrap("new".getBytes(StandardCharsets.UTF_8)));
            one.failNextSync();
            assertThatThrownBy(file::sync).isInstanceOf(IOException.class);
            file.sync(); // succeeds even if the bytes were lost
        }
        String seen = text(one);
        one.powerLossLosingAllUnsynced();
        return seen + " " + text(one);
    }

    private static String text(SimDisk one) throws IOException {
        try (DiskFile file = one.open("a", false)) {
            ByteBuffer bytes = ByteBuffer.allocate((int) file.size());
            file.read(0, bytes);
            return new String(bytes.array(), StandardCharsets.UTF_8);
        }
    }

    @Test
    void failedSyncLeavesDataCachedLostOrDurable() throws IOException {
        Set<String> outcomes = new TreeSet<>();
        for (int seed = 0; seed < 100; seed++) {
            outcomes.add(afterAFailedSync(seed));
        }
        assertThat(outcomes).containsExactly("new new", "new old", "old old");
    }

    @Test
    void fullDiskAcceptsPartialWriteUntilSpaceIsFreed() throws IOException {
        disk.fill(2, false);
        assertThatThrownBy(() -> write("a", "text", false))
                .isInstanceOf(IOException.class)
                .hasMessageContaining(SimDisk.FAILURE)
                .hasMessageContaining("no space");
        assertThat(read("a")).isEqualTo("te");
        assertThat(disk.usableBytes()).isZero();
        assertThatThrownBy(() -> disk.open("b", true)).hasMessageContaining("no space");
        write("a", "TE", true); // existing bytes can be overwritten
        disk.delete("a");
        write("c", "te", true);
        disk.makeRoom();
        write("c", "text", true);
        assertThat(read("c")).isEqualTo("text");
    }

    @Test
    void fullDiskMayFailOnlyAtSync() throws IOException {
        disk.fill(2, true);
        write("a", "text", false);
        assertThatThrownBy(() -> write("a", "text", true)).hasMessageContaining("no space");
    }

    @Test
    void descriptorExhaustionFailsOpensButKeepsOpenFiles() throws IOException {
        write("a", "text", true);
        try (DiskFile open = disk.open("a", false)) {
            disk.mayOpen(false);
            for (ThrowingCallable opening : List.<ThrowingCallable>of(
                    () -> disk.open("a", false),
                    () -> disk.open("b", true),
                    () -> disk.list(""),
                    () -> disk.syncDirectory(""),
                    () -> disk.lock("a process"))) {
                assertThatThrownBy(opening)
                        .hasMessageContaining(SimDisk.FAILURE)
                        .hasMessageContaining("too many open");
            }
            assertThat(open.size()).isEqualTo(4);
        }
        disk.mayOpen(true);
        assertThat(read("a")).isEqualTo("text");
        assertThat(disk.exists("b")).isFalse();
    }

    /** Returns the possible contents of two files after a random corruption of this kind. */
    private static Set<String> afterALostWrite(String kind) throws IOException {
        Set<String> seen = new TreeSet<>();
        for (int seed = 0; seed < 400; seed++) {
            SimDiskTest test = new SimDiskTest();
            test.write("a", "old.", true);
            test.write("b", "else", true);
            test.write("a", "new.", true);
            Rot corruption = test.disk.chooseCorruption(new SplittableRandom(seed));
            if (corruption != null && corruption.kind().equals(kind)) {
                test.disk.corrupt(corruption);
                seen.add(test.read("a") + " " + test.read("b"));
            }
        }
        return seen;
    }

    @Test
    void lostWriteLeavesOldContents() throws IOException {
        assertThat(afterALostWrite("a write that never arrived"))
                .containsExactly("new. \0\0\0\0", "old. else"); // an overwritten write is never chosen
    }

    @Test
    void misdirectedWriteCorruptsBothLocations() throws IOException {
        assertThat(afterALostWrite("a write that went elsewhere")).containsExactly("old. new.");
    }

    @Test
    void injectedIoErrorAffectsOneOperation() throws IOException {
        write("a", "text", true);
        disk.failNextTransfer();
        assertThatThrownBy(() -> read("a")).hasMessageContaining(SimDisk.FAILURE);
        assertThat(read("a")).isEqualTo("text");
        disk.failNextTransfer();
        assertThatThrownBy(() -> write("a", "TEXT", false)).hasMessageContaining(SimDisk.FAILURE);
        assertThat(read("a")).isEqualToIgnoringCase("text");
    }

    @Test
    void crashesAtTheChosenOperation() throws IOException {
        disk.crashAtOperation(3);
        write("a", "", false);
        assertThatThrownBy(() -> write("b", "text", false)).isInstanceOf(SimulatedCrash.class);
        disk.processCrash();
        write("c", "text", false);
        assertThat(read("c")).isEqualTo("text");
    }

    @Test
    void processCrashInvalidatesOpenFiles() throws IOException {
        DiskFile file = disk.open("a", true);
        disk.processCrash();
        assertThatThrownBy(() -> file.write(0, ByteBuffer.allocate(1))).isInstanceOf(IOException.class);
    }

    @Test
    void unwrittenAndTruncatedBytesReadAsZeros() throws IOException {
        try (DiskFile file = disk.open("a", true)) {
            file.write(0, ByteBuffer.wrap("text".getBytes(StandardCharsets.UTF_8)));
            file.setSize(10_000);
            file.sync();
            assertThat(read("a")).isEqualTo("text" + "\0".repeat(9_996));

            file.setSize(2);
            file.setSize(6);
            file.write(8, ByteBuffer.wrap(new byte[] {'!'}));
            file.sync();
        }
        disk.syncDirectory("");
        assertThat(read("a")).isEqualTo("te\0\0\0\0\0\0!");
        disk.powerLossLosingAllUnsynced();
        assertThat(read("a")).isEqualTo("te\0\0\0\0\0\0!");
    }

    @Test
    void unwrittenZerosCanBeCorrupted() throws IOException {
        try (DiskFile file = disk.open("a", true)) {
            file.setSize(10_000);
            file.sync();
        }
        disk.corrupt("a", 9_000, 0x41);
        assertThat(read("a")).isEqualTo("\0".repeat(9_000) + "A" + "\0".repeat(999));
    }
}
