package io.zab.recipes.config;

import java.util.List;

/**
 * Receives the changes under a prefix, in revision order and one call at a time. The last reset plus the later changes
 * always equal the store at some revision. An exception is logged, and the watch continues with the next revision.
 */
public interface Watcher {
    /**
     * Replaces everything that the watcher knows. It is called when a watch starts without a revision, and whenever the
     * watcher has fallen behind the change log.
     *
     * @param entries all entries under the prefix, in key order
     */
    void onReset(List<Entry> entries);

    /**
     * Delivers one revision.
     *
     * @param changes all its changes under the prefix, in key order; never empty
     */
    void onChanges(List<Change> changes);
}
