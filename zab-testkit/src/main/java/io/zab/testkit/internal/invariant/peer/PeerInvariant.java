package io.zab.testkit.internal.invariant.peer;

import io.zab.FailoverStep;
import io.zab.PeerId;
import io.zab.Reason;
import io.zab.message.Message;
import io.zab.message.StoreOp;
import io.zab.protocol.Mark;
import io.zab.protocol.Outcome;
import io.zab.protocol.WriteRequest;
import io.zab.testkit.internal.model.Violation;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** An invariant of one process, checked from its inputs and effects. A failed check throws {@link Violation}. */
abstract class PeerInvariant {
    final ProcessState state;
    private final String rule;

    PeerInvariant(ProcessState situation, String rule) {
        this.state = situation;
        this.rule = rule;
    }

    /** Called before the peer processes a message from a current link. */
    void beforeReceive(Link from, Message message) {}

    /** Called after the peer has processed that message. */
    void afterReceive(Link from, Message message) {}

    void onSend(Link to, Message message) {}

    /** Called after the peer has processed a link coming up. */
    void linked(Link link) {}

    /** Called after the peer has processed a link going down. */
    void unlinked() {}

    /** Called when a graceful shutdown is requested, possibly more than once. */
    void shutdownRequested() {}

    /** Called when a role ends. The situation still describes the old role. */
    void onRoleEnd(Reason reason, @Nullable PeerId leader) {}

    void onFailoverStep(FailoverStep.Kind kind, @Nullable PeerId other) {}

    /** Called for each storage operation, before it is applied to the situation's log. */
    void onStore(StoreOp op) {}

    void onNumbered(WriteRequest request) {}

    void onSettled(WriteRequest request, Outcome outcome) {}

    void onMark(Mark mark) {}

    /** Called after a round in which the peer checked its timeouts and kept its role. */
    void afterRound() {}

    final Violation broken(String format, @Nullable Object... values) {
        return new Violation(
                getClass().getSimpleName(), rule, state + " " + String.format(Locale.ROOT, format, values));
    }
}
