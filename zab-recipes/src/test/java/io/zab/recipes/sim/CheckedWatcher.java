package io.zab.recipes.sim;

import io.zab.Zxid;
import io.zab.recipes.config.Change;
import io.zab.recipes.config.Entry;
import io.zab.recipes.config.Watch;
import io.zab.recipes.config.Watcher;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/** Mirrors a prefix from a watch's events, and compares the mirror with the store after each of them. */
final class CheckedWatcher implements Watcher {
    final SimNode node;

    private final RecipeRun run;
    private final ConfigHistory history;
    private final String prefix;
    private final long startedAt;
    private final Watch watch;
    private Map<String, ConfigHistory.Row> mirror;
    private long revision;

    /** @param afterRevision the revision that the watcher knows already; empty to start with a reset */
    CheckedWatcher(RecipeRun run, ConfigHistory history, SimNode node, String prefix, OptionalLong afterRevision) {
        this.run = run;
        this.history = history;
        this.node = node;
        this.prefix = prefix;
        if (afterRevision.isPresent()) {
            revision = afterRevision.getAsLong();
            startedAt = revision;
            mirror = history.at(revision, prefix);
            watch = node.zab().config().watch(prefix, revision, this);
        } else {
            startedAt = run.applied();
            watch = node.zab().config().watch(prefix, this);
        }
    }

    @Override
    public void onReset(List<Entry> entries) {
        run.guarded(() -> {
            run.count(Activity.WATCH_RESETS);
            long at = watch.revision();
            run.check(at >= Math.max(startedAt, revision), "WatchMirrorsStore", "%s was reset to the past", this);
            revision = at;
            mirror = ConfigHistory.rows(entries);
            compare();
        });
    }

    @Override
    public void onChanges(List<Change> changes) {
        run.guarded(() -> {
            run.count(Activity.WATCH_EVENTS);
            run.check(mirror != null, "WatchMirrorsStore", "%s got changes before its first reset", this);
            long next = history.nextChange(revision, prefix);
            for (Change change : changes) {
                run.check(
                        change.revision() == next,
                        "WatchMirrorsStore",
                        "%s got %s instead of revision %d",
                        this,
                        change,
                        next);
                ConfigHistory.Row old = change.after().isPresent()
                        ? mirror.put(
                                change.key(),
                                ConfigHistory.Row.of(change.after().get()))
                        : mirror.remove(change.key());
                run.check(
                        Optional.ofNullable(old).equals(change.before().map(ConfigHistory.Row::of)),
                        "WatchMirrorsStore",
                        "%s had %s before %s",
                        this,
                        old,
                        change);
            }
            revision = next;
            compare();
        });
    }

    private void compare() {
        Map<String, ConfigHistory.Row> store = history.at(revision, prefix);
        run.check(store.equals(mirror), "WatchMirrorsStore", "%s has %s, but the store had %s", this, mirror, store);
    }

    boolean isCurrent() {
        return mirror != null && history.nextChange(revision, prefix) == 0;
    }

    /** Closes the watch, and checks after any callback in flight that resuming it would miss nothing. */
    void close() {
        watch.close();
        node.after(2 * run.leaseNanos(), () -> {
            long next = history.nextChange(revision, prefix);
            run.check(
                    mirror == null
                            ? watch.revision() == 0
                            : watch.revision() >= revision && (next == 0 || watch.revision() < next),
                    "WatchResumes",
                    "%s was closed with revision %s",
                    this,
                    new Zxid(watch.revision()));
        });
    }

    @Override
    public String toString() {
        return "the watcher of \"" + prefix + "\" on " + node + " at " + new Zxid(revision);
    }
}
