package io.zab.protocol.control;

import io.zab.PeerId;
import org.jspecify.annotations.Nullable;

/** What a node's applied state shows about mount id 0 and about skipped data. Snapshots keep it, so the driver owns it. */
public interface MachineView {
    /** Returns what this node has under mount id 0. */
    MachineKind kind();

    /** Returns what the peer's current process has announced, or null. */
    @Nullable
    MachineKind kindOf(PeerId peer);

    /** Returns whether the state machine with mount id 0 has received data of the cluster. */
    boolean isUsed();

    /** Returns whether this node skips the data of mount id 0. */
    boolean isSkipped();

    /** Returns whether this node skips the data of any mount. */
    boolean isIncomplete();
}
