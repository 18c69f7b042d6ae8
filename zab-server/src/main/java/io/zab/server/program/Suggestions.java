package io.zab.server.program;

import java.util.Collection;
import java.util.List;
import java.util.Locale;

/** Finds the commands or options that a mistyped word probably means. */
public final class Suggestions {
    private Suggestions() {}

    /** Returns the names that start with the word or are one typing error from it, ignoring case and leading dashes. */
    static List<String> similar(String word, Collection<String> names) {
        String typed = bare(word);
        return names.stream()
                .filter(name -> typed.length() > 1 && bare(name).length() > 1)
                .filter(name -> bare(name).startsWith(typed) || isOneEditApart(typed, bare(name)))
                .toList();
    }

    private static String bare(String word) {
        return word.strip().replaceAll("^-+|=.*", "").toLowerCase(Locale.ROOT);
    }

    /** Returns whether at most one character was added, removed, replaced or swapped with its neighbour. */
    public static boolean isOneEditApart(String a, String b) {
        int start = 0;
        int endA = a.length();
        int endB = b.length();
        while (start < endA && start < endB && a.charAt(start) == b.charAt(start)) {
            start++;
        }
        while (start < endA && start < endB && a.charAt(endA - 1) == b.charAt(endB - 1)) {
            endA--;
            endB--;
        }
        boolean swapped = endA - start == 2
                && endB - start == 2
                && a.charAt(start) == b.charAt(start + 1)
                && a.charAt(start + 1) == b.charAt(start);
        return swapped || Math.max(endA, endB) - start <= 1;
    }
}
