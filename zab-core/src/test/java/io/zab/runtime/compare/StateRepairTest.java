package io.zab.runtime.compare;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.StateMachine;
import io.zab.Zxid;
import io.zab.runtime.mount.MountTable;
import io.zab.runtime.mount.StateMachineFailure;
import io.zab.storage.disk.InMemoryDisk;
import java.util.List;
import org.junit.jupiter.api.Test;

class StateRepairTest {
    @Test
    void unreadableOwnStateIsADiskFailure() {
        MountTable machines = new MountTable((StateMachine) null, List.of(), _ -> {});
        assertThatThrownBy(() -> StateRepair.restoreKept(new InMemoryDisk(), machines, "missing", Zxid.of(1, 0), 2))
                .isNotInstanceOf(StateMachineFailure.class)
                .hasMessageContaining("Check the disk");
    }
}
