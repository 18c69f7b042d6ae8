package io.zab.runtime.request;

/** What a command does to the stored state. This decides which problems of the disks refuse it. */
public enum Footprint {
    /** It may add data. A low disk and lost files refuse it. */
    GROWTH,
    /**
     * It adds nothing, and may free the space that a low disk lacks. It is refused only if no quorum of intact disks would
     * keep it.
     */
    DELETION,
    /** It extends or ends a lease. It always passes, because its loss has the effect of a crashed holder. */
    RELEASE;

    /** A larger command counts as {@link #GROWTH}, because the log must store it. */
    public static final int BYTES_MAX = 64 << 10;
}
