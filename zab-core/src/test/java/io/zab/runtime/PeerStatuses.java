package io.zab.runtime;

import io.zab.Role;
import io.zab.Zxid;
import io.zab.protocol.PeerMembers;
import io.zab.protocol.PeerStatus;
import java.util.List;

/** Statuses for tests that run without a peer. */
public final class PeerStatuses {
    private PeerStatuses() {}

    public static PeerStatus looking() {
        Zxid none = Zxid.NONE;
        return new PeerStatus(
                Role.LOOKING,
                null,
                0,
                false,
                0,
                none,
                none,
                none,
                none,
                false,
                true,
                false,
                null,
                0,
                0,
                List.of(),
                "",
                PeerMembers.UNKNOWN);
    }
}
