package io.zab.http.internal.page;

import io.zab.FailoverStep;
import io.zab.PeerId;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.jspecify.annotations.Nullable;

/**
 * One step of a failover, with the text that the page shows.
 *
 * @param micros the wall-clock time, in microseconds since 1970
 * @param node the node that took the step
 * @param kind the name of a {@link FailoverStep.Kind}, or of something that the demo did to the node
 * @param epoch the epoch that the step belongs to, or 0
 * @param leader for a READY step, the node that leads; otherwise 0
 * @param text a phrase that follows "node N"
 */
public record Step(long micros, int node, String kind, long epoch, int leader, String text) {
    /** Returns a step that the demo takes now. */
    public static Step now(int node, String kind, String text) {
        return new Step(micros(Instant.now()), node, kind, 0, 0, text);
    }

    static Step of(int node, FailoverStep step) {
        PeerId peer = step.peer();
        String kind = step.kind().name();
        String text = describe(
                node,
                kind,
                peer == null ? null : Long.valueOf(peer.value()),
                step.epoch(),
                step.zxid().toString(),
                step.detail());
        int leader = peer != null && step.kind() == FailoverStep.Kind.READY ? peer.value() : 0;
        return new Step(micros(step.at()), node, kind, step.epoch(), leader, text);
    }

    private static long micros(Instant at) {
        return ChronoUnit.MICROS.between(Instant.EPOCH, at);
    }

    /** Returns a phrase for the components of a {@link FailoverStep} that {@code node} took. */
    public static String describe(int node, String kind, @Nullable Long peer, long epoch, String zxid, String detail) {
        String words = switch (kind) {
            case "HANDING_OVER" -> "holds back new writes until transfer target " + peer + " catches up";
            case "HAND_OVER_GIVEN_UP" -> "stays leader: node " + peer + " cannot take over";
            case "HANDED_OVER" -> "transfers leadership";
            case "LOOKING" ->
                peer == null
                        ? "has no leader and starts an election"
                        : peer == node
                                ? "is named the next leader"
                                : "learns that node " + peer + " is the next leader";
            case "LOG_SETTLED" -> "has synced its log and can vote";
            case "VOTED" -> "votes for node " + peer;
            case "ELECTED" -> "has the votes of a quorum";
            case "FOLLOWING" -> "follows node " + peer;
            case "EPOCH_CHOSEN" -> "chooses epoch " + epoch;
            case "EPOCH_PROMISED" -> "has durably accepted epoch " + epoch;
            case "ADOPTING" -> "adopts a newer history from node " + peer;
            case "HISTORY_FIXED" -> "begins epoch " + epoch + " with the history up to " + zxid;
            case "SYNCHRONISING" -> "synchronises node " + peer;
            case "ESTABLISHED" -> "is the established leader: a quorum has stored the record of epoch " + epoch;
            case "UP_TO_DATE" -> "is synchronised";
            case "READY" -> "is ready";
            case "FIRST_WRITE" -> "has applied the first write of epoch " + epoch + ", " + zxid;
            default -> kind;
        };
        return detail.isEmpty() ? words : words + " (" + detail + ")";
    }
}
