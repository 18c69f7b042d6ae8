package io.zab.recipes.sim;

import io.zab.NotAppliedException;
import io.zab.recipes.SessionLostException;
import io.zab.recipes.config.Registration;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;

/**
 * Reads, writes, watches and registers keys. Every write has a unique value. An operation is linearizable if it fits
 * the store at a revision between the last one applied anywhere at its call and its return.
 */
final class ConfigWorkload implements RecipeWorkload {
    private static final List<String> PREFIXES = List.of("", "a/", "b/", "service/");
    private static final int WATCHERS_PER_NODE = 2;

    private record Registered(Registration registration, long value) {}

    private final RecipeRun run;
    private final ConfigHistory history;
    private final List<CheckedWatcher> watchers = new ArrayList<>();
    private final Map<SimNode, Registered> registrations = new HashMap<>();
    private final Set<Long> rejected = new TreeSet<>();
    private long values;

    ConfigWorkload(RecipeRun run) {
        this.run = run;
        this.history = new ConfigHistory(run);
    }

    private static byte[] bytes(long value) {
        return ByteBuffer.allocate(Long.BYTES).putLong(value).array();
    }

    @Override
    public void act(SimNode node) {
        String key = run.pick(ConfigHistory.KEYS);
        switch (run.random.nextInt(9)) {
            case 0 -> put(node, key);
            case 1 -> delete(node, key);
            case 2 -> compareAndSet(node, key);
            case 3, 4 -> transact(node, key, run.pick(ConfigHistory.KEYS));
            case 5 -> watch(node);
            case 6 -> register(node);
            default -> list(node);
        }
    }

    private void put(SimNode node, String key) {
        long value = ++values;
        long began = run.applied();
        run.expect(
                node,
                node.zab().config().put(key, bytes(value)),
                revision -> checkWritten(key, value, revision, began),
                failure -> onFailure(value, failure));
    }

    private void delete(SimNode node, String key) {
        long began = run.applied();
        run.expect(
                node,
                node.zab().config().delete(key),
                existed -> run.check(
                        history.since(began)
                                .anyMatch(at -> history.revisionOf(key, at) == 0
                                        && (!existed || (at > began && history.revisionOf(key, at - 1) != 0))),
                        "Linearizable",
                        "deleting %s returned %s",
                        key,
                        existed));
    }

    private void compareAndSet(SimNode node, String key) {
        long value = ++values;
        long began = run.applied();
        long expected = history.revisionOf(key, node.zab().process().views().zxid());
        run.expect(
                node,
                node.zab().config().compareAndSet(key, expected, bytes(value)),
                set -> {
                    long revision = history.writeOf(value);
                    run.check(
                            set
                                    ? revision > began && history.revisionOf(key, revision - 1) == expected
                                    : revision == 0
                                            && history.since(began)
                                                    .anyMatch(at -> history.revisionOf(key, at) != expected),
                            "Linearizable",
                            "compare-and-set of %s at revision %d returned %s",
                            key,
                            expected,
                            set);
                },
                failure -> onFailure(value, failure));
    }

    private void transact(SimNode node, String key, String ephemeralKey) {
        long value = ++values;
        long began = run.applied();
        run.expect(
                node,
                node.zab()
                        .config()
                        .txn()
                        .put(key, bytes(value))
                        .putEphemeral(ephemeralKey, bytes(value))
                        .commit(),
                result -> {
                    checkWritten(key, value, result.revision(), began);
                    checkWritten(ephemeralKey, value, result.revision(), began);
                },
                failure -> onFailure(value, failure));
    }

    private void checkWritten(String key, long value, long revision, long began) {
        run.check(
                revision > began && history.writeOf(value) == revision && history.revisionOf(key, revision) == revision,
                "Linearizable",
                "value %d was not written to %s at revision %d",
                value,
                key,
                revision);
    }

    private void onFailure(long value, Throwable failure) {
        if (failure instanceof NotAppliedException || failure instanceof SessionLostException) {
            rejected.add(value);
        }
    }

    private void list(SimNode node) {
        String prefix = run.pick(PREFIXES);
        long began = run.applied();
        run.expect(node, node.zab().config().list(prefix, "", 100), entries -> {
            Map<String, ConfigHistory.Row> rows = ConfigHistory.rows(entries);
            run.check(
                    history.since(began).anyMatch(at -> history.at(at, prefix).equals(rows)),
                    "Linearizable",
                    "%s listed the stale entries %s",
                    node,
                    rows);
        });
    }

    private void watch(SimNode node) {
        List<CheckedWatcher> own =
                watchers.stream().filter(watcher -> watcher.node.equals(node)).toList();
        if (own.size() == WATCHERS_PER_NODE) {
            own.get(1).close();
            watchers.remove(own.get(1));
        }
        OptionalLong after = run.oneIn(2)
                ? OptionalLong.empty()
                : OptionalLong.of(run.pick(history.since(0).boxed().toList()));
        watchers.add(new CheckedWatcher(run, history, node, run.pick(PREFIXES), after));
        if (run.oneIn(3)) {
            // The first callback of this watch may already be on its way.
            new CheckedWatcher(run, history, node, run.pick(PREFIXES), after).close();
        }
    }

    private static String serviceKey(SimNode node) {
        return "service/" + node.id();
    }

    private void register(SimNode node) {
        if (!registrations.containsKey(node)) {
            long value = ++values;
            history.track(serviceKey(node));
            registrations.put(
                    node, new Registered(node.zab().config().register(serviceKey(node), bytes(value)), value));
        } else if (run.oneIn(2)) {
            registrations.remove(node).registration().close();
        }
    }

    @Override
    public void afterRecord(LogEntry entry) {
        history.afterRecord(entry);
    }

    @Override
    public String settle() {
        Map<String, ConfigHistory.Row> store = history.at(run.applied(), "");
        for (SimNode node : run.openNodes()) {
            Registered registered = registrations.get(node);
            ConfigHistory.Row row = store.get(serviceKey(node));
            if ((registered == null ? 0 : registered.value()) != (row == null ? 0 : row.value())) {
                return serviceKey(node) + " is " + row + ", but its node has " + registered;
            }
        }
        return watchers.stream()
                .filter(watcher -> watcher.node.isOpen() && !watcher.isCurrent())
                .map(watcher -> watcher + " is behind")
                .findFirst()
                .orElse(null);
    }

    @Override
    public void checkHistory() {
        for (long value : rejected) {
            run.check(history.writeOf(value) == 0, "NotAppliedIsTrue", "the rejected value %d was written", value);
        }
    }
}
