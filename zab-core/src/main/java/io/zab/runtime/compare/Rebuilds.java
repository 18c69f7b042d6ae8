package io.zab.runtime.compare;

import io.zab.Zxid;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Tracks when this node's states were last rebuilt. A restore or another release can change how an equal state is written, so earlier matches
 * of its snapshot then prove nothing (rule C17). Confined to the apply thread.
 */
final class Rebuilds {
    private final Set<Integer> replayed = new HashSet<>();
    private final Map<Integer, Zxid> positions = new HashMap<>();
    private boolean registered;
    private boolean allRebuilt;

    /** A command from before this process's start is applied. */
    void onReplayed(int mount) {
        replayed.add(mount);
    }

    /** A second registration of this node shows that it has restarted. */
    void onOwnRegistration() {
        if (registered) {
            onRestore();
        }
        registered = true;
    }

    void onRestore() {
        allRebuilt = true;
        positions.clear();
    }

    /** Returns the first comparison since the state was rebuilt, which may be this one, or {@link Zxid#NONE} if it never was. */
    Zxid rebuiltAt(int mount, Zxid comparison) {
        return allRebuilt || replayed.contains(mount) ? positions.computeIfAbsent(mount, any -> comparison) : Zxid.NONE;
    }
}
