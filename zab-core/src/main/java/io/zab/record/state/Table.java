package io.zab.record.state;

import org.jspecify.annotations.Nullable;

/**
 * One version of a map.
 *
 * @param revision that of the latest command that wrote it; 0 if none has
 * @param foreignRevision that of the latest write outside the chain of that command
 * @param heapBytes the sum of the entries' {@linkplain EntryCost sizes}
 * @param paddingBytes what this JVM's collector wastes beside them
 */
public record Table(Tree entries, long revision, long foreignRevision, long heapBytes, long paddingBytes) {
    static final Table EMPTY = new Table(Tree.empty(), 0, 0);

    Table(Tree entries, long revision, long foreignRevision) {
        this(entries, revision, foreignRevision, entries.heapBytes(), entries.paddingBytes());
    }

    /**
     * Returns whether a part's reads would give the same now, if they saw the revision {@code base} and this chain's writes.
     *
     * @param unapplied further writes that they saw, or null
     */
    boolean isCurrent(Part part, long base, Chain own, @Nullable Unapplied unapplied) {
        if (revision <= base || (own.includes(revision) && foreignRevision <= base)) {
            return true;
        } else if (part.scanned()) {
            return false;
        }
        for (Step step : part.steps()) {
            if (!isCurrent(step, base, own) && (unapplied == null || !unapplied.writes(part.map(), step.key()))) {
                return false;
            }
        }
        for (RangeRead range : part.ranges()) {
            if (!range.isCurrent(unapplied == null ? entries : unapplied.entries(part.map()), base, own)) {
                return false;
            }
        }
        return true;
    }

    private boolean isCurrent(Step step, long base, Chain own) {
        return switch (step.seen()) {
            case NOTHING -> true;
            case ABSENT -> entries.revisionOf(step.key()) == Tree.ABSENT;
            case PRESENT -> {
                long written = entries.revisionOf(step.key());
                yield written != Tree.ABSENT && (written <= base || own.includes(written));
            }
        };
    }

    /** @param own the chain that the command continues */
    Table write(Part part, long next, Chain own) {
        return new Table(part.applyTo(entries, next), next, own.includes(revision) ? foreignRevision : revision);
    }
}
