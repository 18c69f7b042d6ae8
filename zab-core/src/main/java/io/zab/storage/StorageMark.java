package io.zab.storage;

/** Coverage marks: storage code paths that the simulation runs must reach, to show that they were tested. */
public enum StorageMark {
    /** An incompletely written group was truncated from the log. */
    TORN_TAIL_CUT,
    /** Records that may have existed only in the page cache were rewritten. */
    UNPROVEN_COPIED,
    /** All records were proven durable, so recovery rewrote nothing. */
    NOTHING_UNPROVEN,
    /** Recovery deleted an obsolete segment. */
    LEFTOVER_SEGMENT_DELETED,
    /** Recovery deleted an incomplete or unpublished snapshot. */
    LEFTOVER_SNAPSHOT_DELETED,
    /** A directory whose creation was interrupted by a crash was created again. */
    MADE_AGAIN,
    /** A directory was quarantined. */
    SET_ASIDE,
    /** A directory was quarantined for at least the second time. */
    QUARANTINED_AGAIN,
    /** A segment was full and a new one was started. */
    ROLLED,
    /** The newest segment was empty and was recreated. */
    EMPTY_SEGMENT_RECREATED,
    /** A truncation ended inside a segment. */
    CUT_IN_THE_MIDDLE,
    /** A truncation removed whole segments. */
    CUT_WHOLE_SEGMENTS,
    /** A read returned records that were appended but not yet written. */
    READ_BEFORE_IT_WAS_WRITTEN,
    /** A partially received snapshot was deleted. */
    HALF_A_SNAPSHOT_DROPPED,
    /** Segments covered by a snapshot were deleted. */
    OLD_SEGMENTS_DELETED,
    /** The log continued in a spare. */
    SEGMENT_RECYCLED,
    /** Recovery found a segment that still had the name of a spare. */
    SEGMENT_FOUND_IN_A_SPARE,
    /** Spares were deleted. */
    SPARES_FREED
}
