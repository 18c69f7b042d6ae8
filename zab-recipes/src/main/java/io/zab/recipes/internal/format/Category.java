package io.zab.recipes.internal.format;

import java.util.Locale;

/** The constants' names are stored in the log. */
public enum Category {
    MESSAGES,
    OFFER_KEYS,
    SETTINGS,
    COUNTERS,
    LATCHES,
    WORK_ITEMS,
    JOBS,
    LOCKS,
    BARRIERS;

    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
