package io.zab.testkit.internal.operator;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.PeerId;
import io.zab.message.Promise;
import io.zab.message.StoreOp;
import io.zab.storage.Store;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class MachineDiskTest {
    private static final Promise PROMISE = new Promise(7, PeerId.of(1));

    @Test
    void onlyADriveThatIgnoresSyncsLosesSyncedData() throws IOException {
        assertThat(acceptedEpochsAfterCrashes(_ -> {})).containsOnly(PROMISE.epoch());
        assertThat(acceptedEpochsAfterCrashes(MachineDisk::ignoreSyncs)).contains(0L, PROMISE.epoch());
    }

    @Test
    void movingFileByFileKeepsTheContents() throws IOException {
        MachineDisk drive = crashedAfterAcceptingAnEpoch(1, _ -> {});
        drive.moveFileByFile();
        assertThat(drive.openCopy().recovered().promise()).isEqualTo(PROMISE);
    }

    private static List<Long> acceptedEpochsAfterCrashes(Consumer<MachineDisk> before) throws IOException {
        List<Long> found = new ArrayList<>();
        for (long seed = 1; seed <= 100; seed++) {
            found.add(crashedAfterAcceptingAnEpoch(seed, before)
                    .openCopy()
                    .recovered()
                    .promise()
                    .epoch());
        }
        return found;
    }

    private static MachineDisk crashedAfterAcceptingAnEpoch(long seed, Consumer<MachineDisk> before)
            throws IOException {
        MachineDisk drive = new MachineDisk(PeerId.of(1), new SplittableRandom(seed));
        Store store = drive.open();
        before.accept(drive);
        store.perform(new StoreOp.SavePromise(PROMISE));
        store.sync();
        drive.crash();
        return drive;
    }
}
