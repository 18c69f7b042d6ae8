package io.zab.embedded.internal;

import java.util.stream.IntStream;

/** Measures how far a typed name is from a known one. */
public final class Typos {
    private Typos() {}

    /** Returns how many characters were added, removed, replaced or swapped with their neighbour. */
    public static int between(String one, String other) {
        int[] row = IntStream.rangeClosed(0, other.length()).toArray();
        int[] above = row;
        for (int i = 0; i < one.length(); i++) {
            int[] twoAbove = above;
            above = row;
            row = new int[above.length];
            row[0] = i + 1;
            for (int j = 0; j < other.length(); j++) {
                int replaced = above[j] + (one.charAt(i) == other.charAt(j) ? 0 : 1);
                row[j + 1] = Math.min(replaced, Math.min(row[j], above[j + 1]) + 1);
                if (i > 0 && j > 0 && one.charAt(i) == other.charAt(j - 1) && one.charAt(i - 1) == other.charAt(j)) {
                    row[j + 1] = Math.min(row[j + 1], twoAbove[j - 1] + 1);
                }
            }
        }
        return row[other.length()];
    }
}
