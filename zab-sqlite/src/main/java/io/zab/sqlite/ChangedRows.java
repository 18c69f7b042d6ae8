package io.zab.sqlite;

import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.stream.Collectors;

/** The rowids that one command has changed in one table. Of very many, it knows only the range. */
final class ChangedRows extends LongSummaryStatistics {
    private static final int LISTED_MAX = 20_000;

    private final List<Long> listed = new ArrayList<>();

    @Override
    public void accept(long rowid) {
        super.accept(rowid);
        if (getCount() <= LISTED_MAX) {
            listed.add(rowid);
        }
    }

    /** Returns SQL that follows the name of the rowid. */
    String condition() {
        return getCount() > LISTED_MAX
                ? " BETWEEN " + getMin() + " AND " + getMax()
                : listed.stream().map(String::valueOf).collect(Collectors.joining(",", " IN (", ")"));
    }
}
