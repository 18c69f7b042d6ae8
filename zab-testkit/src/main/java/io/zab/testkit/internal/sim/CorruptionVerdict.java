package io.zab.testkit.internal.sim;

/** The result of opening a corrupted directory, as determined by {@link CorruptionClassifier}. */
enum CorruptionVerdict {
    /** The corruption is detected and the directory is quarantined. */
    DETECTED,
    /** Recovery returns the original data: the corruption hit a redundant copy, a leftover file or unused bytes. */
    HARMLESS,
    /**
     * The corruption hit the last group or slot and looks like a torn write. Recovery accepts this by design, so runs
     * must not inject it: the lost data may have been acknowledged.
     */
    LOOKS_TORN
}
