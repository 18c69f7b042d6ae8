package io.zab.benchmarks.support;

import java.time.Duration;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

/** Checks the values of command-line options. */
public final class Options {
    private static final double SECONDS_MIN = 0.1;
    private static final double SECONDS_MAX = 3_600;

    private Options() {}

    /** Converts an option's seconds to a duration. */
    public static Duration duration(CommandLine commandLine, String option, double seconds) {
        if (!(seconds >= SECONDS_MIN && seconds <= SECONDS_MAX)) {
            throw new ParameterException(
                    commandLine, option + " is " + seconds + ". Use " + SECONDS_MIN + " to " + (int) SECONDS_MAX);
        }
        return Duration.ofMillis(Math.round(seconds * 1_000));
    }

    /** Returns an option's value if it is at least 1. */
    public static int positive(CommandLine commandLine, String option, int value) {
        if (value < 1) {
            throw new ParameterException(commandLine, option + " is " + value + ". Use at least 1");
        }
        return value;
    }
}
