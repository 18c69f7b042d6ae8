package io.zab.runtime.mount;

import io.zab.Zxid;

/** The state machine threw, so its state may differ from the other nodes'. The message is for the operator. */
public final class StateMachineFailure extends RuntimeException {
    /** The remedy for a node whose own files are corrupt. */
    public static final String REPLACE_DIRECTORY =
            "start it with an empty data directory while the other voters are healthy";

    private static final long serialVersionUID = 1;

    public StateMachineFailure(String what, Throwable cause) {
        super(what, cause);
    }

    /** Returns the advice for a transaction that no node can apply. Its epoch always has an earlier record. */
    public static String lastResort(Zxid zxid) {
        return "\"zab record " + zxid
                + " --data DIR\" (Backups.readRecord) shows the transaction. If it stops every node"
                + " and the code cannot be fixed, \"zab salvage --up-to " + new Zxid(zxid.value() - 1)
                + "\" (Backups.salvageUpTo) gives up that and all later writes";
    }
}
