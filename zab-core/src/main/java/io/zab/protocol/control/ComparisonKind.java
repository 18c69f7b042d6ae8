package io.zab.protocol.control;

/**
 * What the nodes hash in one comparison, and who takes part. This version sends only the six constants, whose effects the
 * package {@code io.zab.protocol.replica} lists. The components are the bytes of a {@link CheckRecord.Compare}, so any other
 * combination also has a meaning.
 *
 * @param hashesContents whether a state machine with its own digest also hashes its snapshot or its rows
 * @param forced whether suspended nodes have a say, because an operator has forced a repair
 * @param atStart whether only voters and starting nodes take part, and only with their own digests (rule C11)
 * @param isScan whether it runs in the background, so that a node gives it up for other work
 */
public record ComparisonKind(boolean hashesContents, boolean forced, boolean atStart, boolean isScan) {
    public static final ComparisonKind DIGESTS = new ComparisonKind(false, false, false, false);
    public static final ComparisonKind FULL = new ComparisonKind(true, false, false, false);
    public static final ComparisonKind FORCED = new ComparisonKind(true, true, false, false);
    public static final ComparisonKind START = new ComparisonKind(false, false, true, false);
    public static final ComparisonKind START_FULL = new ComparisonKind(true, false, true, false);
    public static final ComparisonKind SCAN = new ComparisonKind(true, false, false, true);

    /** Returns whether all nodes hash their whole states, as in {@link #FULL}, {@link #FORCED} and {@link #SCAN}. */
    public boolean coversAll() {
        return hashesContents && !atStart;
    }

    /** Returns whether it can answer an operator, as {@link #FULL} and {@link #FORCED} do. */
    public boolean isRequested() {
        return coversAll() && !isScan;
    }
}
