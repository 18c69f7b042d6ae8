package io.zab.testkit.internal.run;

import java.util.Locale;
import java.util.function.Function;

/**
 * A failure and the smallest run found that fails in the same way.
 *
 * @param from the original failure
 * @param to the smallest failure
 * @param runs the number of runs tried
 * @param seconds the time spent
 */
public record Shrunk(Failure from, Failure to, int runs, double seconds) {
    /** The maximum number of trace lines in a report. */
    public static final int LINES = 60;

    /** Returns one line that compares the sizes of the two runs. */
    public String figures() {
        return String.format(Locale.ROOT, "%s -> %s; %d runs, %.1f s", figures(from), figures(to), runs, seconds);
    }

    private static String figures(Failure failure) {
        return failure.peers() + " peers, " + failure.decisions().size() + " faults, " + failure.events() + " events, "
                + failure.lines() + " lines";
    }

    /**
     * Returns the report: options, trace, violation and replay commands.
     *
     * @param replay formats the command that replays a plan
     */
    public String told(Worlds worlds, Function<Plan, String> replay) {
        return to.story(worlds, LINES) + to.message() + " at event " + to.events() + "\nshrunk: " + figures()
                + "\nreplay with: " + replay.apply(to.exactly()) + "\n  the whole run: "
                + replay.apply(from.exactly()) + "\n";
    }
}
