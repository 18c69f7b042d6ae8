package io.zab.server.program;

import io.zab.embedded.internal.Typos;
import java.util.Collection;
import java.util.List;
import java.util.Locale;

/** Finds the commands or options that a mistyped word probably means. */
final class Suggestions {
    private Suggestions() {}

    /** Returns the names that start with the word or are one typing error from it, ignoring case and leading dashes. */
    static List<String> similar(String word, Collection<String> names) {
        String typed = bare(word);
        return names.stream()
                .filter(name -> typed.length() > 1 && bare(name).length() > 1)
                .filter(name -> bare(name).startsWith(typed) || Typos.between(typed, bare(name)) <= 1)
                .toList();
    }

    private static String bare(String word) {
        return word.strip().replaceAll("^-+|=.*", "").toLowerCase(Locale.ROOT);
    }
}
