package io.zab.runtime.request;

/** What a command does to the stored state. This decides which problems of the disks refuse it. */
public enum Footprint {
    /** It may add data. A low disk and lost files refuse it. */
    GROWTH,
    /**
     * Like {@link #GROWTH}, for a client of a server. A client does not route by readiness, so a server with lost files passes
     * its commands on while a quorum of intact disks keeps them.
     */
    CLIENT_GROWTH,
    /**
     * It adds nothing, and may free the space that a low disk lacks. It is refused only if no quorum of intact disks would
     * keep it.
     */
    DELETION,
    /** It extends or ends a lease. It always passes, because its loss has the effect of a crashed holder. */
    RELEASE;

    /** A larger deletion or release counts as {@link #GROWTH}, because the log must store it. */
    public static final int BYTES_MAX = 64 << 10;

    /** Returns whether a node refuses such a command for the state of its own disk. */
    public boolean isRefused(boolean diskLow, boolean filesLost) {
        return switch (this) {
            case GROWTH -> diskLow || filesLost;
            case CLIENT_GROWTH -> diskLow;
            case DELETION, RELEASE -> false;
        };
    }
}
