package io.zab.embedded.internal;

import io.zab.Peers;
import io.zab.StartException;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds peers that have become properties of their own, because their list was wrapped without a backslash. */
final class StrayPeers {
    /** A properties file splits a line at its first space, colon or equals sign, which appears here as "=". */
    private static final Pattern ENTRY =
            Pattern.compile("\\W*(\\d{1,5})\\s*[=@]\\s*(?!\\d+:)(?:[\\w.${}-]+|\\[[\\w:=.%]+])[:=](?:\\d|\\$\\{)");

    private final SortedSet<Integer> ids = new TreeSet<>();

    void inspect(String name, String value) {
        Matcher entry = ENTRY.matcher(name + "=" + value);
        if (entry.lookingAt()) {
            ids.add(Integer.valueOf(entry.group(1)));
        }
    }

    /** Returns the first id of each stray line, unless {@code peers} has it. */
    SortedSet<Integer> missingFrom(String peers) {
        SortedSet<Integer> missing = new TreeSet<>(ids);
        try {
            Peers.parse(peers).forEach(entry -> missing.remove(entry.peer().value()));
        } catch (StartException _) {
            // The node's start reports what is wrong with the list itself.
        }
        return missing;
    }
}
