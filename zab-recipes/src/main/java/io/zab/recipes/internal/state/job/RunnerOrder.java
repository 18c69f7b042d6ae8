package io.zab.recipes.internal.state.job;

import io.zab.recipes.internal.format.ClaimId;
import io.zab.recipes.internal.format.View;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;

/**
 * The runners of one job and schedule, in the order in which they try to start a run. The order is a hash of the job and
 * the session, so different jobs have different first runners. No replicated rule depends on it.
 *
 * <p>The first four runners have a place each, and each later place has twice as many runners as the one before it. So a
 * runner that joins or leaves changes the places of at most nine others.
 */
final class RunnerOrder {
    /** The index of the first runner in each place but the first. */
    private static final int[] BOUNDARIES = {1, 2, 3, 4, 8, 16, 32, 64, 128};

    /** The place that begins at each boundary; see {@link View.Runner}. */
    private static final int[] PLACES = {1, 2, 3, 4, 6, 8, 10, 12, View.Runner.LAST_PLACE};

    private final List<ClaimId> claims = new ArrayList<>();
    private final Comparator<ClaimId> order;

    RunnerOrder(String job) {
        long salt = mix(job.hashCode());
        order = Comparator.<ClaimId>comparingLong(claim -> mix(salt + claim.session()))
                .thenComparing(Comparator.naturalOrder());
    }

    private static long mix(long value) {
        long mixed = (value ^ (value >>> 31)) * 0x9E3779B97F4A7C15L;
        return (mixed ^ (mixed >>> 29)) * 0x9E3779B97F4A7C15L;
    }

    List<ClaimId> claims() {
        return claims;
    }

    /** Adds a runner, and reports the others whose place changes. */
    void add(ClaimId claim, Consumer<ClaimId> moved) {
        int index = indexOf(claim);
        reportMoves(index, -1, moved);
        claims.add(index, claim);
    }

    /** Removes a runner, and reports the others whose place changes. */
    void remove(ClaimId claim, Consumer<ClaimId> moved) {
        int index = indexOf(claim);
        reportMoves(index, 0, moved);
        claims.remove(index);
    }

    /** Reports the runner at this offset from each boundary after the index. */
    private void reportMoves(int index, int offset, Consumer<ClaimId> moved) {
        for (int boundary : BOUNDARIES) {
            if (index < boundary && boundary + offset < claims.size()) {
                moved.accept(claims.get(boundary + offset));
            }
        }
    }

    int placeOf(ClaimId claim) {
        int index = indexOf(claim);
        int place = 0;
        for (int i = 0; i < BOUNDARIES.length && BOUNDARIES[i] <= index; i++) {
            place = PLACES[i];
        }
        return place;
    }

    /** Returns the number of a session's runners, which are adjacent. */
    int countOf(long session) {
        int first = indexOf(new ClaimId(session, Long.MIN_VALUE));
        return (int) claims.subList(first, claims.size()).stream()
                .takeWhile(claim -> claim.session() == session)
                .count();
    }

    /** Returns the index that a claim has, or would have if it were added. */
    private int indexOf(ClaimId claim) {
        int found = Collections.binarySearch(claims, claim, order);
        return found < 0 ? -found - 1 : found;
    }
}
