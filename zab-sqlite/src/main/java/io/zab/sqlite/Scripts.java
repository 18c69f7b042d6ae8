package io.zab.sqlite;

import java.util.List;
import java.util.stream.Stream;

/**
 * The schema of a {@link SqliteStateMachine}: one script for each version of its mount, with any number of statements. Script N runs
 * once, when version N becomes active. A node refuses to start if it was edited afterwards. Immutable.
 *
 * <p>A version needs no script, but a later script must be at the right position. For example, if the mount is at
 * version 3 with one script, add the next as {@code Scripts.of(SCHEMA, "", "", NEXT)} with version 4.
 * {@code ZabNodeBuilder.mount} refuses a mount that has more scripts than its version. {@code Backups} accepts one, for
 * the data of an older version.
 *
 * <p>If a release uses a script before it has run, its node stops with its data intact. That happens if a command's SQL
 * compiles only after a pending script, or if {@code apply} asks a result for a column that such a script adds. The
 * node only rejects the command if the SQL arrived as text in the command, or needs a script that has failed, because
 * such SQL fails in both releases.
 *
 * <p>Other line ends or a byte order mark do not count as an edit of a script.
 */
public final class Scripts {
    final List<String> texts;

    /** From this version on, commands follow {@link Rules#CURRENT}. */
    final int firstCurrent;

    Scripts(List<String> texts, int firstCurrent) {
        this.texts = List.copyOf(texts);
        this.firstCurrent = firstCurrent;
    }

    /** Returns the scripts of a database that has always used this class. */
    public static Scripts of(String... scripts) {
        return after(List.of(), scripts);
    }

    /**
     * Returns the scripts of a database that began with the deprecated constructor. Its rules hold until the first of {@code next} becomes
     * active.
     *
     * <p>To move a database from that constructor:
     *
     * <ol>
     *   <li>Keep your list unchanged. If the mount's active version is higher than the number of scripts, append empty strings
     *       until each version has one.
     *   <li>Pass that list to this method, followed by one new script, as in {@code super(Scripts.after(EARLIER, ""))}.
     *   <li>Raise the mount's version by one, so that it includes the new script.
     *   <li>Restart the nodes one at a time, and wait until each is ready.
     * </ol>
     *
     * <p>Keep this call from then on, because it tells zab which versions had the old rules. A node refuses to start with
     * {@link #of} on such a database.
     *
     * <p>The commands of the earlier versions keep these rules:
     *
     * <ul>
     *   <li>An exception that is no rejection, and has no {@code SQLException} among its causes, stops the nodes.
     *   <li>{@code commit} and {@code setAutoCommit} do nothing, and {@code rollback()} rejects the command.
     *   <li>Dates are read in UTC, but bound in the JVM's time zone.
     *   <li>An {@code Optional} as a parameter is stored as its text, such as {@code Optional[ann]}.
     *   <li>A new script is not tried before its version becomes active.
     *   <li>If a script's line ends differ between nodes, the nodes that ran it are reported as different.
     * </ul>
     *
     * @param earlier the list that that constructor received
     * @param next at least one script, which may be empty
     */
    public static Scripts after(List<String> earlier, String... next) {
        if (next.length == 0) {
            throw new IllegalArgumentException("There is no new script. Pass at least one, which may be empty");
        }
        return new Scripts(
                Stream.concat(earlier.stream(), Stream.of(next).map(Scripts::normalize))
                        .toList(),
                earlier.size() + 1);
    }

    /** Returns the number of scripts, which is the least version for {@link io.zab.Mount#of}. */
    public int version() {
        return texts.size();
    }

    /** Undoes what an editor or a checkout on another system changes. */
    static String normalize(String script) {
        return script.replaceFirst("^\uFEFF", "").replaceAll("\r\n?", "\n");
    }

    String text(int version) {
        return version <= version() ? texts.get(version - 1) : "";
    }

    Rules rulesOf(int version) {
        return version >= firstCurrent ? Rules.CURRENT : Rules.LEGACY;
    }
}
