package io.zab.recipes.sim;

import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The wall clocks that the recipes see. A clock keeps its error across restarts. */
final class WallClocks {
    private static final long START = Instant.parse("2030-01-01T00:00:00Z").toEpochMilli();

    private final RecipeRun run;
    private final Map<Integer, Long> errors = new HashMap<>();

    WallClocks(RecipeRun run) {
        this.run = run;
    }

    long trueMillis() {
        return START + run.now() / 1_000_000;
    }

    long millisOf(int peer) {
        return trueMillis() + errors.getOrDefault(peer, 0L);
    }

    /** Returns the peers whose clocks decide the time. */
    Set<Integer> peers() {
        return IntStream.rangeClosed(1, run.peers()).boxed().collect(Collectors.toSet());
    }

    void setError(int peer, long millis) {
        errors.put(peer, millis);
    }

    void correctAll() {
        errors.clear();
    }
}
