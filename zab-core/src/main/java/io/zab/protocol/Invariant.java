package io.zab.protocol;

import java.util.Locale;

/** Always-on assertions that only a bug in this library can violate. A violation stops the node, not the process. */
public final class Invariant {
    private Invariant() {}

    public static void check(boolean holds, String format, Object... values) {
        if (!holds) {
            throw new InvariantBrokenException(String.format(Locale.ROOT, format, values));
        }
    }
}
