package io.zab.server.deploy;

import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Writes a series in promtool's notation, as Prometheus records it at a scrape interval. */
final class Scrapes {
    /** The shortest and the longest interval that the rules and the dashboard are tested with. */
    static final int[] INTERVAL_SECONDS = {15, 60};

    /** The time between two values, for the {@code interval} of a test. */
    static final String STEP = "15s";

    private static final int STEP_SECONDS = 15;

    private Scrapes() {}

    /**
     * Samples a function of the second, which returns "_" for a missing sample. No slow scrape falls on a full minute, where promtool
     * evaluates, because a range would then have one more sample than in a real server.
     */
    static String of(int intervalSeconds, int minutes, IntFunction<Object> valueAt) {
        return IntStream.rangeClosed(0, minutes * 60 / STEP_SECONDS)
                .map(step -> step * STEP_SECONDS)
                .mapToObj(second -> (second + STEP_SECONDS) % intervalSeconds == 0 ? "" + valueAt.apply(second) : "_")
                .collect(Collectors.joining(" "));
    }
}
