package io.zab.benchmarks;

import java.util.Locale;

/** The systems whose recipes are measured. */
enum RecipeSystem {
    ZAB,
    CURATOR;

    /** Returns the name on the command line. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
