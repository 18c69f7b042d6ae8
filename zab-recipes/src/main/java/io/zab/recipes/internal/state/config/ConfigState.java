package io.zab.recipes.internal.state.config;

import io.zab.Codec;
import io.zab.recipes.Limits;
import io.zab.recipes.internal.format.Category;
import io.zab.recipes.internal.format.Charges;
import io.zab.recipes.internal.format.Checks;
import io.zab.recipes.internal.format.Feature;
import io.zab.recipes.internal.format.Namespace;
import io.zab.recipes.internal.format.Refusal;
import io.zab.recipes.internal.format.Result;
import io.zab.recipes.internal.format.command.ConfigCommand;
import io.zab.recipes.internal.format.command.ConfigCommand.Operation;
import io.zab.recipes.internal.format.config.ConfigView;
import io.zab.recipes.internal.format.config.ConfigView.KeyChange;
import io.zab.recipes.internal.format.config.ConfigView.Revision;
import io.zab.recipes.internal.format.config.KeyHistory;
import io.zab.recipes.internal.format.config.Version;
import io.zab.recipes.internal.state.Inventory;
import io.zab.recipes.internal.state.RecipeState;
import io.zab.recipes.internal.state.ReplicatedState;
import io.zab.recipes.internal.state.Section;
import io.zab.recipes.internal.state.Table;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The replicated configuration store and its change log. All writes of one record form one revision, the record's zxid.
 *
 * <p>The change log and the history of deleted keys have their own memory budget, so a deletion frees memory at once.
 */
public final class ConfigState extends RecipeState<ConfigCommand> implements RecipeState.Finisher {
    /** A larger ephemeral value is data, which must not take the reserve from locks. */
    private static final int RESERVED_VALUE_BYTES = 16 << 10;

    private final Table<String, KeyHistory> keys = new Table<>(
            Codec.strings(),
            KeyHistory.CODEC,
            (key, history) -> history.current().present() ? history.charge(key) : 0,
            (key, _) -> key);
    private final ChangeLog log = new ChangeLog();
    private final Map<Long, TreeSet<String>> ephemeralKeys = new HashMap<>();
    /** The writes of the current record. */
    private final TreeMap<String, Version> writes = new TreeMap<>();

    /** The permanent keys that are a {@link LockKey}. */
    public final TreeSet<String> lockKeys = new TreeSet<>();

    private Consumer<String> markerListener = _ -> {};
    private long reservedBytes;
    private @Nullable Revision lastRevision;

    public ConfigState(ReplicatedState state) {
        super(state, ConfigCommand.class);
    }

    /** Sets the listener that gets a lock's name at the end of a record that has changed its marker. */
    public void onMarkerChanged(Consumer<String> listener) {
        markerListener = listener;
    }

    /** Deletes a key that is present, as a part of the current record. */
    public void delete(String key) {
        writes.put(key, Version.deletion(state.zxid()));
    }

    public ConfigView view() {
        return new ConfigView(keys.rows(), log.view(), state.zxid(), log.trimmedThrough());
    }

    /** Returns what the last record changed; null if it changed no key. */
    @Nullable
    public Revision lastRevision() {
        return lastRevision;
    }

    public Version current(String key) {
        return current(keys.get(key));
    }

    private static Version current(@Nullable KeyHistory history) {
        return history == null || !history.current().present() ? Version.ABSENT : history.current();
    }

    @Override
    protected Result apply(ConfigCommand command) {
        return switch (command) {
            case ConfigCommand.Commit(long session, List<Operation> operations) -> commit(session, 0, operations);
            case ConfigCommand.Register register ->
                commit(
                        register.session(),
                        register.registration(),
                        List.of(new Operation.Put(register.key(), register.value(), true)));
            case ConfigCommand.Rollback rollback -> rollback(rollback);
            case ConfigCommand.Unregister(String key, long registration) -> unregister(key, registration);
        };
    }

    private Result unregister(String key, long registration) {
        Version version = current(key);
        boolean owned = version.session() != 0
                && version.author() == state.proposer()
                && version.registration() == registration;
        if (owned) {
            writes.put(key, Version.deletion(state.zxid()));
        }
        return Result.of(owned);
    }

    private Result commit(long session, long registration, List<Operation> operations) {
        Refusal refusal = ConfigCommand.check(operations);
        if (refusal != null) {
            return refusal;
        }
        if (session != 0 && !state.sessions().belongsToProposer(session)) {
            return Refusal.SESSION_ENDED;
        }
        for (Operation operation : operations) {
            if (!holds(operation)) {
                return Result.FALSE;
            }
        }
        for (Operation operation : operations) {
            switch (operation) {
                case Operation.Put(String key, byte[] value, boolean ephemeral) -> {
                    long owner = ephemeral ? session : 0;
                    long time = state.leaderTimeMillis();
                    writes.put(
                            key, new Version(true, value, state.zxid(), state.proposer(), time, owner, registration));
                }
                case Operation.Delete(String key) -> {
                    if (current(key).present()) {
                        writes.put(key, Version.deletion(state.zxid()));
                    } else {
                        writes.remove(key);
                    }
                }
                case Operation.IfRevision _, Operation.IfHeld _ -> {}
            }
        }
        refusal = checkGrowth();
        if (refusal != null) {
            writes.clear();
            return refusal;
        }
        return Result.of(writes.isEmpty() ? 0 : state.zxid());
    }

    private boolean holds(Operation operation) {
        return switch (operation) {
            case Operation.IfRevision(String key, long revision) -> current(key).revision() == revision;
            case Operation.IfHeld held -> state.isHeld(held.claim(), held.item(), held.token());
            case Operation.Put _, Operation.Delete _ -> true;
        };
    }

    private @Nullable Refusal checkGrowth() {
        long total = 0;
        boolean reserved = state.has(Feature.BUDGET);
        for (Map.Entry<String, Version> write : writes.entrySet()) {
            total += growth(write.getKey(), write.getValue());
            reserved = reserved && (!write.getValue().present() || usesReserve(write.getKey(), write.getValue()));
        }
        if (reserved && fitsReserve(total)) {
            return null;
        }
        if (writes.size() == 1) {
            return state.checkMemory(writes.firstKey(), total);
        }
        Map<String, Long> byNamespace = new TreeMap<>();
        writes.forEach((key, version) -> byNamespace.merge(Namespace.nameIn(key), growth(key, version), Long::sum));
        Refusal refusal = null;
        for (Map.Entry<String, Long> own : byNamespace.entrySet()) {
            refusal = Checks.first(refusal, state.budget().check(own.getKey(), own.getValue(), total));
        }
        return refusal;
    }

    private long growth(String key, Version written) {
        KeyHistory before = keys.get(key);
        return (written.present() ? Charges.ofRow(key) + KeyHistory.versionBytesAfter(before, written) : 0)
                - (before != null && before.current().present() ? before.charge(key) : 0);
    }

    private boolean fitsReserve(long moreBytes) {
        return state.fitsReserve(reservedBytes + moreBytes)
                || writes.keySet().stream().allMatch(key -> state.fitsShare(key, moreBytes));
    }

    private static boolean usesReserve(String key, Version version) {
        return version.present()
                && version.value().length <= RESERVED_VALUE_BYTES
                && (version.session() != 0 || LockKey.of(key) != null);
    }

    private void indexReserved(String key, @Nullable KeyHistory before, KeyHistory after) {
        if (before != null && usesReserve(key, before.current())) {
            reservedBytes -= before.charge(key);
            state.shares().add(key, -before.charge(key));
            lockKeys.remove(key);
        }
        if (usesReserve(key, after.current())) {
            reservedBytes += after.charge(key);
            state.shares().add(key, after.charge(key));
            if (after.current().session() == 0) {
                lockKeys.add(key);
            }
        }
    }

    private Result rollback(ConfigCommand.Rollback rollback) {
        KeyHistory history = keys.get(rollback.key());
        for (Version version : history == null ? List.<Version>of() : history.versions()) {
            if (version.present() && version.revision() == rollback.toRevision()) {
                return commit(
                        0,
                        0,
                        List.of(
                                new Operation.IfRevision(rollback.key(), rollback.expectedRevision()),
                                new Operation.Put(rollback.key(), version.value(), false)));
            }
        }
        return new Refusal(
                Refusal.Cause.NOT_FOUND,
                "key " + Checks.quote(rollback.key()) + " has no revision " + rollback.toRevision()
                        + " in its history. Choose one from history(key)");
    }

    @Override
    protected void onSessionEnded(long session) {
        ephemeralKeys
                .getOrDefault(session, new TreeSet<>())
                .forEach(key -> writes.put(key, Version.deletion(state.zxid())));
    }

    @Override
    public void finishRecord() {
        lastRevision = null;
        if (writes.isEmpty()) {
            return;
        }
        List<KeyChange> changes = new ArrayList<>(writes.size());
        long charge = 0;
        for (Map.Entry<String, Version> write : writes.entrySet()) {
            String key = write.getKey();
            KeyHistory earlier = keys.get(key);
            Version before = current(earlier);
            Version after = write.getValue();
            KeyHistory history = KeyHistory.after(earlier, after);
            keys.put(key, history);
            indexReserved(key, earlier, history);
            moveOwnership(key, before.session(), after.session());
            if (LockKey.isMarker(key)) {
                markerListener.accept(LockKey.MARKER.lockName(key));
            }
            changes.add(new KeyChange(key, before, after));
            charge += Charges.ofRow(key) + before.charge() + (after.present() ? after.charge() : history.charge(key));
        }
        writes.clear();
        lastRevision = Revision.of(state.zxid(), changes, charge);
        log.add(lastRevision);
        trim();
    }

    private void moveOwnership(String key, long from, long to) {
        if (from != 0) {
            ephemeralKeys.computeIfPresent(from, (_, owned) -> owned.remove(key) && owned.isEmpty() ? null : owned);
        }
        if (to != 0) {
            ephemeralKeys.computeIfAbsent(to, _ -> new TreeSet<>()).add(key);
        }
    }

    private void trim() {
        while (log.size() > Limits.CHANGE_LOG_REVISIONS || log.bytes() > Limits.CHANGE_LOG_BYTES) {
            Revision oldest = log.removeOldest();
            if (!oldest.deletes()) {
                continue;
            }
            for (KeyChange change : oldest.changes()) {
                if (!change.after().present()
                        && keys.require(change.key()).current().revision() == oldest.zxid()) {
                    keys.remove(change.key());
                }
            }
        }
    }

    @Override
    protected List<Table<?, ?>> chargedTables() {
        return List.of(keys);
    }

    @Override
    protected List<Section> tables() {
        return List.of(keys, log);
    }

    @Override
    protected void reindex() {
        lastRevision = null;
        ephemeralKeys.clear();
        lockKeys.clear();
        reservedBytes = 0;
        keys.rows().forEach(row -> indexReserved(row.key(), null, row.value()));
        keys.rows()
                .forEach(
                        row -> moveOwnership(row.key(), 0, row.value().current().session()));
    }

    /** Deleting the key of a held lock would admit a second owner, so a purge leaves it to the {@code LockKeySweeper}. */
    @Override
    protected Inventory inventory() {
        return new Inventory(
                Category.SETTINGS,
                () -> keys.items((key, history, bytes) -> new Inventory.Item(
                                key,
                                history.current().revision(),
                                bytes,
                                history.current().session() == 0 && LockKey.of(key) == null))
                        .filter(item -> item.bytes() > 0),
                (key, revision) -> {
                    Version version = current(key);
                    boolean unchanged = version.present() && version.revision() == revision;
                    return unchanged && writes.put(key, Version.deletion(state.zxid())) == null;
                });
    }
}
