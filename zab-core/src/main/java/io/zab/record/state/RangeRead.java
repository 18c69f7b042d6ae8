package io.zab.record.state;

/**
 * A range of keys that a command has read. Its check needs no trace of removed keys: if no entry in it is newer than the command's
 * base, then each is one that the command saw, and an equal count shows that none is missing.
 *
 * @param sizeOnly whether the command depends on nothing but the count
 * @param count the keys that it held before the command. It is 0 until the command's batch has counted them
 */
public record RangeRead(Span span, boolean sizeOnly, int count) {
    public RangeRead countedIn(Tree keys) {
        return new RangeRead(span, sizeOnly, span.countIn(keys));
    }

    /** Takes logarithmic time, and visits only the entries that the chain has written. */
    boolean isCurrent(Tree entries, long base, Chain own) {
        int start = span.start(entries);
        int end = span.end(entries);
        if (Math.max(0, end - start) != count) {
            return false;
        }
        return sizeOnly
                || !entries.anyNewer(
                        start, end, base, entry -> !own.includes(entry.value().revision()));
    }
}
