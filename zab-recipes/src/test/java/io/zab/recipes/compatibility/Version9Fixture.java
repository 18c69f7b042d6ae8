package io.zab.recipes.compatibility;

import io.zab.recipes.Coordination;
import java.util.List;

/**
 * The part of a recipe fixture that needs version 9 of the mount: the hold of an HTTP client that lingers after one forced
 * release, and one that a second forced release has freed.
 *
 * <p>This class is also compiled against the baseline release. The names and the lines of {@link #describe} are stored in
 * the fixtures and must not change.
 */
final class Version9Fixture {
    /** The file with the writer's {@link #describe description}. The fixtures before 0.18.0 lack it. */
    static final String STATE = "state-9.txt";

    static final String FORCED_ONCE = "forced-once";
    static final String FORCED_TWICE = "forced-twice";

    private Version9Fixture() {}

    static void write(Coordination zab) {
        zab.lock(FORCED_ONCE)
                .forceRelease(Version8Fixture.holdWithMarker(zab, FORCED_ONCE).token())
                .join();
        long token = Version8Fixture.holdWithMarker(zab, FORCED_TWICE).token();
        zab.lock(FORCED_TWICE).forceRelease(token).join();
        zab.lock(FORCED_TWICE).forceRelease(token).join();
    }

    static List<String> describe(Coordination zab) {
        return Version8Fixture.describe(zab, List.of(FORCED_ONCE, FORCED_TWICE));
    }
}
