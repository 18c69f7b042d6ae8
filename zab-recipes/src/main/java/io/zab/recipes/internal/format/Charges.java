package io.zab.recipes.internal.format;

/** The memory that rows are charged for. The values are part of the mount versions. */
public final class Charges {
    /** The charge for a row apart from its text and value. It includes the row's index entries. */
    public static final int ROW_BYTES = 320;

    private Charges() {}

    /** Returns the charge for a row that holds this text. */
    public static long ofRow(String text) {
        return ROW_BYTES + 2L * text.length();
    }

    public static long ofOfferKey(String queue, String key) {
        return ofRow(queue) + 2L * key.length();
    }
}
