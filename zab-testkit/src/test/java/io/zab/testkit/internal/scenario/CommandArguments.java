package io.zab.testkit.internal.scenario;

import io.zab.PeerId;
import io.zab.Zxid;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The words of a scenario command. Quoted text is one word. */
final class CommandArguments {
    private final List<String> all;

    private CommandArguments(List<String> all) {
        this.all = all;
    }

    static CommandArguments of(String line) {
        List<String> words = new ArrayList<>();
        boolean quoted = false;
        StringBuilder word = new StringBuilder();
        for (char c : (line + " ").toCharArray()) {
            quoted ^= c == '"';
            if (c == ' ' && !quoted) {
                if (word.length() > 0) {
                    words.add(word.toString());
                }
                word.setLength(0);
            } else {
                word.append(c);
            }
        }
        return new CommandArguments(words);
    }

    /** Returns all words but the first. */
    CommandArguments rest() {
        return new CommandArguments(all.subList(1, all.size()));
    }

    CommandArguments from(int at) {
        return new CommandArguments(all.subList(Math.min(at, all.size()), all.size()));
    }

    int count() {
        return all.size();
    }

    String at(int at) {
        return all.get(at);
    }

    boolean has(String word) {
        return all.contains(word);
    }

    List<String> list() {
        return all;
    }

    /** Parses a number. A duration is in milliseconds. */
    int number(int at) {
        return number(all.get(at));
    }

    Zxid zxid(int at) {
        return Zxid.parse(all.get(at));
    }

    String text(int at) {
        return all.get(at).replace("\"", "");
    }

    /** Returns the value of {@code name=}, or null. */
    @Nullable
    String option(String name) {
        for (String word : all) {
            if (word.startsWith(name + "=")) {
                return word.substring(name.length() + 1);
            }
        }
        return null;
    }

    /** Returns the value of {@code name=} as a number, or {@code absent}. */
    long option(String name, long absent) {
        String value = option(name);
        return value == null ? absent : number(value);
    }

    /** Returns the ids in the value of {@code name=}, or none. */
    SortedSet<PeerId> ids(String name) {
        String value = option(name);
        return value == null ? new TreeSet<>() : parseIds(value);
    }

    /** Parses a list such as {@code 1,2,4}. */
    static SortedSet<PeerId> parseIds(String list) {
        SortedSet<PeerId> ids = new TreeSet<>();
        for (String id : list.split(",", -1)) {
            ids.add(PeerId.of(number(id)));
        }
        return ids;
    }

    static int number(String word) {
        return Integer.parseInt(word.replaceAll("ms$", ""));
    }

    @Override
    public String toString() {
        return String.join(" ", all);
    }
}
