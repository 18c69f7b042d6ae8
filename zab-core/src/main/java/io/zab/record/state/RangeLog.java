package io.zab.record.state;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The ranges of one map that consecutive accesses have read and deleted. Not thread-safe.
 *
 * <p><b>Invariant:</b> if its reads hold for the map as it was before all those accesses, each gives the same again. So a read omits
 * what was deleted before it. For a size that is a must: another node's removal inside the deleted range would otherwise cancel out
 * an insert beside it. Sizes are never joined, because the size of a union says nothing about its parts.
 */
public final class RangeLog {
    /** Further sizes become reads of the contents, which can be joined. */
    private static final int SIZES_MAX = 1 << 12;

    /** Further ranges become a scan. So many would also become one in a command of the default size. */
    private static final int CONTENTS_MAX = 1 << 16;

    /** A range that deletions would split further is read whole, with its contents. So no read costs as much as all deletions. */
    private static final int PIECES_MAX = 32;

    private final Spans contents = new Spans();
    private final Set<Span> sizes = new LinkedHashSet<>();
    private final Spans deleted = new Spans();

    public void read(Span span) {
        piecesOf(span).forEach(this::readBeforeDeletions);
    }

    /** Notes a read that may have seen the map as it was before some of the deletions. */
    public void readBeforeDeletions(Span span) {
        contents.add(contents.size() < CONTENTS_MAX ? span : Span.ALL);
    }

    public void readSize(Span span) {
        List<Span> pieces = deleted.outside(span, PIECES_MAX);
        if (pieces.size() > PIECES_MAX) {
            readBeforeDeletions(span);
        } else {
            sizes.addAll(pieces);
        }
        if (sizes.size() > SIZES_MAX) {
            sizes.forEach(this::readBeforeDeletions);
            sizes.clear();
        }
    }

    /** Notes a dependence on every write to the map, unless all of it has been deleted. */
    public void scan() {
        if (!deleted.covers(Span.ALL)) {
            contents.add(Span.ALL);
        }
    }

    public void delete(Span span) {
        deleted.add(span);
    }

    public boolean isEmpty() {
        return !hasReads() && deleted.isEmpty();
    }

    public boolean hasReads() {
        return !contents.isEmpty() || !sizes.isEmpty();
    }

    public boolean isScanned() {
        return contents.covers(Span.ALL);
    }

    /** Returns the range around a key whose contents were read, or null. */
    public @Nullable Span readAround(Key key) {
        return contents.find(key);
    }

    public boolean isDeleted(Key key) {
        return deleted.contains(key);
    }

    /** Returns the ranges that a read of this span would add now. */
    public List<Span> piecesOf(Span span) {
        List<Span> pieces = deleted.outside(span, PIECES_MAX);
        return pieces.size() > PIECES_MAX ? List.of(span) : pieces;
    }

    /** Returns the ranges without their counts. After a scan there are none. */
    public List<RangeRead> reads() {
        if (!hasReads() || isScanned()) {
            return List.of();
        }
        List<RangeRead> reads = new ArrayList<>();
        for (Span span : contents.toList()) {
            reads.add(new RangeRead(span, false, 0));
        }
        for (Span span : sizes) {
            if (!contents.covers(span)) {
                reads.add(new RangeRead(span, true, 0));
            }
        }
        return reads;
    }

    public int deletionCount() {
        return deleted.size();
    }

    public List<Span> deletions() {
        return deleted.toList();
    }
}
