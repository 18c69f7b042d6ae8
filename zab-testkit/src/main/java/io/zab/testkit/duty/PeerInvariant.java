package io.zab.testkit.duty;

import io.zab.FailoverStep;
import io.zab.PeerId;
import io.zab.Reason;
import io.zab.message.Message;
import io.zab.message.StoreOp;
import io.zab.protocol.Mark;
import io.zab.testkit.model.Violation;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** One thing that a process owes, by what it was given. The class name says it. Whoever objects throws {@link Violation}. */
abstract class PeerInvariant {
    final Situation it;
    private final String rule;

    PeerInvariant(Situation situation, String rule) {
        this.it = situation;
        this.rule = rule;
    }

    /** It is about to take in a message of a link that is up. */
    void takes(Link from, Message message) {}

    /** It has, and has done all that follows at once. */
    void took(Link from, Message message) {}

    void sends(Link to, Message message) {}

    /** It has taken in that this link is up. */
    void linked(Link link) {}

    /** It has taken in that a link is down. */
    void unlinked() {}

    /** Its application is about to close it; perhaps not for the first time. */
    void toldToLeave() {}

    /** Its role ends; the situation is still that of the role. */
    void turns(Reason reason, @Nullable PeerId leader) {}

    void steps(FailoverStep.Kind kind, @Nullable PeerId other) {}

    /** It asks this of its disk; the log is still as it was before. */
    void stores(StoreOp op) {}

    void marks(Mark mark) {}

    /** A round is over in which its role has judged the time, and stays. */
    void stays() {}

    final Violation broken(String format, @Nullable Object... values) {
        return new Violation(getClass().getSimpleName(), rule, it + " " + String.format(Locale.ROOT, format, values));
    }
}
