package io.zab.recipes.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.zab.recipes.Coordination;
import io.zab.recipes.Hold;
import java.util.ArrayList;
import java.util.List;

/**
 * The part of a recipe fixture that needs version 8 of the mount: the holds of HTTP clients, one that lingers and one that
 * was released by force.
 *
 * <p>This class is also compiled against the baseline release. The names and the lines of {@link #describe} are stored in
 * the fixtures and must not change.
 */
final class Version8Fixture {
    /** The file with the writer's {@link #describe description}. The fixtures before 0.17.0 lack it. */
    static final String STATE = "state-8.txt";

    static final String LINGERING = "lingering";
    private static final String FORCED = "forced";

    /** The longest ttl that a marker can state, in milliseconds. It outlasts every test. */
    private static final String TTL = "999999";

    private Version8Fixture() {}

    static void write(Coordination zab) {
        holdWithMarker(zab, LINGERING).release().join();
        zab.lock(FORCED).forceRelease(holdWithMarker(zab, FORCED).token()).join();
    }

    static List<String> describe(Coordination zab) {
        return describe(zab, List.of(LINGERING, FORCED));
    }

    static List<String> describe(Coordination zab, List<String> locks) {
        List<String> lines = new ArrayList<>();
        for (String lock : locks) {
            lines.add(lock + " marked " + zab.config().get(marker(lock)).join().isPresent());
            zab.lock(lock)
                    .holders()
                    .join()
                    .forEach(holder -> lines.add(lock + " " + holder.peer().value() + " " + holder.token()));
        }
        return lines;
    }

    /** Takes a lock as the lock routes do. */
    static Hold holdWithMarker(Coordination zab, String lock) {
        Hold hold = zab.lock(lock).acquire().join();
        zab.config()
                .txn()
                .ifHeld(hold)
                .put(marker(lock), TTL.getBytes(UTF_8))
                .commit()
                .join();
        return hold;
    }

    private static String marker(String lock) {
        return ".locks/" + lock;
    }
}
