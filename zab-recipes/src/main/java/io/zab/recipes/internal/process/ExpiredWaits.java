package io.zab.recipes.internal.process;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * The waits whose caller has given up: its {@code get(timeout)} has expired, or its stages have timed out or were
 * cancelled. The caller may use the future again, so a grant is kept for a while.
 *
 * <p>A caller that makes a new request instead would queue behind its own earlier ones for ever. So a new request for
 * the same name shortens that time, and one uncollected grant then withdraws the others too.
 */
final class ExpiredWaits {
    private static final long KEEP_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long KEEP_AFTER_RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /** The waits for one name that have expired exactly once. A caller that has waited twice is polling. */
    private static final class Group {
        final Set<Wait<?>> waits = new LinkedHashSet<>();
        boolean retried;
    }

    private final RecipeProcess process;
    private final Map<String, Group> groups = new HashMap<>();

    ExpiredWaits(RecipeProcess process) {
        this.process = process;
    }

    void add(Wait<?> wait) {
        groups.computeIfAbsent(wait.name, _ -> new Group()).waits.add(wait);
    }

    void remove(Wait<?> wait) {
        groups.computeIfPresent(
                wait.name, (_, group) -> group.waits.remove(wait) && group.waits.isEmpty() ? null : group);
    }

    void onRequest(String name) {
        Group group = groups.get(name);
        if (group != null && !group.retried) {
            group.retried = true;
            group.waits.stream().filter(Wait::isDecided).forEach(this::onUncollectedGrant);
        }
    }

    void onUncollectedGrant(Wait<?> wait) {
        Group group = groups.get(wait.name);
        boolean replaced = group != null && group.retried && group.waits.contains(wait);
        long nanos = Math.min(replaced ? KEEP_AFTER_RETRY_NANOS : KEEP_NANOS, wait.keepGrantNanosMax());
        process.scheduler().after(nanos, () -> {
            if (wait.expireGrant() && replaced && group != null) {
                List.copyOf(group.waits).forEach(Wait::withdrawIfAbandoned);
            }
        });
    }
}
