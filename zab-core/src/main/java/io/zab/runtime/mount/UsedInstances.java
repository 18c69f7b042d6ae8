package io.zab.runtime.mount;

import io.zab.runtime.support.NodeLog;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;

/**
 * Detects a state machine instance that is given to a second node or mount. The node still starts, because an instance may
 * reset itself or skip the transactions that it has seen. Thread-safe.
 */
public final class UsedInstances {
    /** Compared by identity, which a {@code WeakHashMap} would not do. */
    private static final List<WeakReference<Object>> USED = new ArrayList<>();

    private UsedInstances() {}

    /** Records the state machines of a node that has started, and logs an error for each that was used before. */
    public static void register(List<MountTable.Machine> machines, MountTable table, NodeLog log) {
        for (MountTable.Machine machine : machines) {
            if (!add(machine.state())) {
                log.error(
                        table.describe(machine.mount().id()) + " is an instance of "
                                + machine.state().getClass().getName()
                                + " that another node or mount in this JVM has used. It receives that node's transactions"
                                + " as well, so its state may be wrong. Create a new instance for each start of each node",
                        null);
            }
        }
    }

    private static synchronized boolean add(Object instance) {
        USED.removeIf(reference -> reference.refersTo(null));
        return USED.stream().noneMatch(reference -> reference.refersTo(instance))
                && USED.add(new WeakReference<>(instance));
    }
}
