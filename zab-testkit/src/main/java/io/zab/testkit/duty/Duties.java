package io.zab.testkit.duty;

import io.zab.message.Message;
import io.zab.message.StoreOp;
import io.zab.protocol.Mark;
import java.util.ArrayList;
import java.util.List;

/**
 * The per-peer invariants of one process. For speed, frequent events go only to the invariants that override the
 * method.
 */
final class Duties {
    private static final Hook TAKES = new Hook("takes", Link.class, Message.class);
    private static final Hook TOOK = new Hook("took", Link.class, Message.class);
    private static final Hook SENDS = new Hook("sends", Link.class, Message.class);
    private static final Hook STORES = new Hook("stores", StoreOp.class);
    private static final Hook MARKS = new Hook("marks", Mark.class);
    private static final Hook STAYS = new Hook("stays");

    final List<PeerInvariant> all;
    final PeerInvariant[] takes;
    final PeerInvariant[] took;
    final PeerInvariant[] sends;
    final PeerInvariant[] stores;
    final PeerInvariant[] marks;
    final PeerInvariant[] stays;

    Duties(PeerInvariant... duties) {
        this.all = List.of(duties);
        this.takes = TAKES.among(duties);
        this.took = TOOK.among(duties);
        this.sends = SENDS.among(duties);
        this.stores = STORES.among(duties);
        this.marks = MARKS.among(duties);
        this.stays = STAYS.among(duties);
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
        PeerInvariant[] among(PeerInvariant[] duties) {
            List<PeerInvariant> found = new ArrayList<>();
            for (PeerInvariant duty : duties) {
                if (get(duty.getClass())) {
                    found.add(duty);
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
            } catch (NoSuchMethodException none) {
                return false;
            }
        }
    }
}
