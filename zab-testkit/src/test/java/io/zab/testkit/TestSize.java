package io.zab.testkit;

/**
 * The size of the long test tier. The system property {@code zab.long.size} is {@code full} (the default) or {@code
 * ci}.
 */
public final class TestSize {
    private TestSize() {}

    public static boolean isFull() {
        String size = System.getProperty("zab.long.size", "full");
        return switch (size) {
            case "full" -> true;
            case "ci" -> false;
            default -> throw new IllegalArgumentException("zab.long.size must be full or ci, but is " + size);
        };
    }

    /** Returns the count for the selected size. */
    public static int of(int ci, int full) {
        return isFull() ? full : ci;
    }
}
