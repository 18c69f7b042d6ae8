package io.zab.recipes.internal.process;

import java.util.Map;
import java.util.TreeMap;

/** Dates records by the session's renewals: a record after a renewal's read index was applied nowhere when that renewal began. */
final class RecordAges {
    private static final int RENEWALS_MAX = 128;

    private final TreeMap<Long, Long> beganByIndex = new TreeMap<>();

    void onRenewal(long readIndex, long began) {
        beganByIndex.merge(readIndex, began, Math::max);
        if (beganByIndex.size() > RENEWALS_MAX) {
            beganByIndex.pollFirstEntry();
        }
    }

    /** Returns a time at which no node had applied this record yet. */
    long timeBefore(long zxid) {
        Map.Entry<Long, Long> renewal = beganByIndex.lowerEntry(zxid);
        return renewal == null ? Long.MIN_VALUE : renewal.getValue();
    }
}
