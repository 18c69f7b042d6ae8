package io.zab.testkit.internal;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns once for each state machine class that two snapshots differ only in the order of their bytes. That cannot fail a check,
 * because swapped values look like rows in another order, which is legal. Thread-safe.
 */
public final class ReorderWarning {
    private static final Logger LOG = LoggerFactory.getLogger(ReorderWarning.class);

    private final Set<Class<?>> reported = ConcurrentHashMap.newKeySet();

    void report(Class<?> machine, byte[] snapshot, byte[] other) {
        if (reported.add(machine)) {
            LOG.warn(
                    "Two snapshots of {} should be equal, but have their bytes in another order: {}. Check that restore, and"
                            + " a database's open, swap no columns or values. If only the order of the rows differs, write them sorted",
                    machine.getName(),
                    Bytes.difference(snapshot, other));
        }
    }
}
