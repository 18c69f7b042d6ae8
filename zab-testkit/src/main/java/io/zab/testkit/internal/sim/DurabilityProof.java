package io.zab.testkit.internal.sim;

import io.zab.Zxid;

/**
 * How much of the log a directory proves to have been durable. Losing any of that part must be detected as corruption,
 * not taken for a torn write.
 *
 * @param byGroups the zxid that was durable when the latest durable group was written after it
 * @param bySlot the durable zxid last recorded in {@code meta}; valid even if the whole end of the log is lost
 * @param hasTwoMetaCopies whether both slots of {@code meta} are equal, so that losing one loses no information
 */
record DurabilityProof(Zxid byGroups, Zxid bySlot, boolean hasTwoMetaCopies) {
    static final DurabilityProof NONE = new DurabilityProof(Zxid.NONE, Zxid.NONE, false);

    /** Returns the proof after opening the directory, which may have changed {@code meta}. */
    DurabilityProof onceOpened() {
        return new DurabilityProof(byGroups, bySlot, false);
    }
}
