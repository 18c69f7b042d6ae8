package io.zab.testkit.internal.sim;

/** The notable events of runs with databases, for {@link Coverage}. */
enum DatabaseEvent {
    CHECKPOINT,
    RESUMED_AT_THE_CHECKPOINT,
    RESUMED_AHEAD,
    REBUILT_AT_A_START,
    FOLDER_REPLACED,
    EXPORT,
    SLOW_EXPORT,
    EXPORT_FAILED,
    MOVED_BACK,
    REFUSED_AFTER_CORRUPTION
}
