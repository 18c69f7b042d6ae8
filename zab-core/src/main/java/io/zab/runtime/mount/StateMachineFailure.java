package io.zab.runtime.mount;

import io.zab.Zxid;
import io.zab.codec.ConstructorFailure;
import java.time.zone.ZoneRulesException;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** The state machine threw, so its state may differ from the other nodes'. The message is for the operator. */
public final class StateMachineFailure extends RuntimeException {
    /** The remedy for a node whose own files are corrupt. */
    public static final String REPLACE_DIRECTORY =
            "start it with an empty data directory while the other voters are healthy";

    private static final long serialVersionUID = 1;

    private final String offlineMessage;

    public StateMachineFailure(String what, Throwable cause) {
        this(what, what, cause);
    }

    StateMachineFailure(String what, String offlineMessage, Throwable cause) {
        super(what, cause);
        this.offlineMessage = offlineMessage;
    }

    /** Returns the message for a caller that reads stored data without a node. */
    public String offlineMessage() {
        return offlineMessage;
    }

    /** Returns the remedy for a record's constructor that threw or for an unknown time zone, or else {@code otherwise}. */
    public static String adviseOnDecoding(Throwable failure, String otherwise) {
        // A state machine may wrap the codec's exception. The limit ends a cycle of causes.
        List<Throwable> causes = Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(16)
                .toList();
        if (causes.stream().anyMatch(ConstructorFailure.class::isInstance)) {
            return "Move the check from that constructor to the code that proposes, and start every node with that"
                    + " release, which loses nothing. Do not move it to apply, because the stored value may have"
                    + " been acknowledged. If this release has changed the record's components, undo that instead";
        }
        return causes.stream().anyMatch(ZoneRulesException.class::isInstance)
                ? "Start it on a newer JDK that knows this time zone, which loses nothing"
                : otherwise;
    }

    /** Returns the advice for a transaction that no node can apply. Its epoch always has an earlier record. */
    public static String lastResort(Zxid zxid) {
        return "\"zab record " + zxid
                + " --data DIR\" (Backups.readRecord) shows the transaction. If it stops every node"
                + " and the code cannot be fixed, \"zab salvage --up-to " + new Zxid(zxid.value() - 1)
                + "\" (Backups.salvageUpTo) gives up that and all later writes";
    }
}
