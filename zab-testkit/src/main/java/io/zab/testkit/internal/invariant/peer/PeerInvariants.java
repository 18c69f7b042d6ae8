package io.zab.testkit.internal.invariant.peer;

import io.zab.message.Message;
import io.zab.message.StoreOp;
import io.zab.protocol.Mark;
import io.zab.protocol.WriteRequest;
import java.util.ArrayList;
import java.util.List;

/**
 * The per-peer invariants of one process. For speed, frequent events go only to the invariants that override the
 * method.
 */
final class PeerInvariants {
    private static final Hook BEFORE_RECEIVE = new Hook("beforeReceive", Link.class, Message.class);
    private static final Hook AFTER_RECEIVE = new Hook("afterReceive", Link.class, Message.class);
    private static final Hook ON_SEND = new Hook("onSend", Link.class, Message.class);
    private static final Hook ON_STORE = new Hook("onStore", StoreOp.class);
    private static final Hook ON_NUMBERED = new Hook("onNumbered", WriteRequest.class);
    private static final Hook ON_MARK = new Hook("onMark", Mark.class);
    private static final Hook AFTER_ROUND = new Hook("afterRound");

    final List<PeerInvariant> all;
    final PeerInvariant[] beforeReceive;
    final PeerInvariant[] afterReceive;
    final PeerInvariant[] onSend;
    final PeerInvariant[] onStore;
    final PeerInvariant[] onNumbered;
    final PeerInvariant[] onMark;
    final PeerInvariant[] afterRound;

    PeerInvariants(PeerInvariant... invariants) {
        this.all = List.of(invariants);
        this.beforeReceive = BEFORE_RECEIVE.overriders(invariants);
        this.afterReceive = AFTER_RECEIVE.overriders(invariants);
        this.onSend = ON_SEND.overriders(invariants);
        this.onStore = ON_STORE.overriders(invariants);
        this.onNumbered = ON_NUMBERED.overriders(invariants);
        this.onMark = ON_MARK.overriders(invariants);
        this.afterRound = AFTER_ROUND.overriders(invariants);
    }

    /** Determines whether a class overrides one method of {@link PeerInvariant}. */
    private static final class Hook extends ClassValue<Boolean> {
        private final String name;
        private final Class<?>[] parameters;

        Hook(String name, Class<?>... parameters) {
            this.name = name;
            this.parameters = parameters;
            if (!isDeclaredBy(PeerInvariant.class)) {
                // A wrong name would silently disable the checks.
                throw new IllegalArgumentException("PeerInvariant has no method " + name + List.of(parameters));
            }
        }

        /** Returns the invariants that override the method, in order. */
        PeerInvariant[] overriders(PeerInvariant[] invariants) {
            List<PeerInvariant> found = new ArrayList<>();
            for (PeerInvariant invariant : invariants) {
                if (get(invariant.getClass())) {
                    found.add(invariant);
                }
            }
            return found.toArray(new PeerInvariant[0]);
        }

        @Override
        protected Boolean computeValue(Class<?> type) {
            return type != PeerInvariant.class && (isDeclaredBy(type) || get(type.getSuperclass()));
        }

        private boolean isDeclaredBy(Class<?> type) {
            try {
                return type.getDeclaredMethod(name, parameters) != null;
            } catch (NoSuchMethodException _) {
                return false;
            }
        }
    }
}
