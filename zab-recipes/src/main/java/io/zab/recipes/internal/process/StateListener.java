package io.zab.recipes.internal.process;

import io.zab.NodeClosedException;

/** Lets a recipe's handles follow the state and the process. Called while the monitor is held. */
public interface StateListener {
    default void afterRecord() {}

    /** A snapshot has replaced the state, so anything may have changed. */
    default void afterRestore() {}

    /** A new session has become valid. */
    default void onSession() {}

    /** This node has begun to lead the cluster. */
    default void onLeading() {}

    default void onClose(NodeClosedException closed) {}
}
