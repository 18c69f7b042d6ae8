package io.zab.recipes.internal.state.lock;

import io.zab.Codec;
import io.zab.collect.PersistentMap;
import io.zab.recipes.internal.format.Feature;
import io.zab.recipes.internal.format.Kind;
import io.zab.recipes.internal.format.Linger;
import io.zab.recipes.internal.format.Result;
import io.zab.recipes.internal.format.command.EndLingering;
import io.zab.recipes.internal.format.config.Version;
import io.zab.recipes.internal.state.RecipeState;
import io.zab.recipes.internal.state.ReplicatedState;
import io.zab.recipes.internal.state.Table;
import io.zab.recipes.internal.state.config.ConfigState;
import io.zab.recipes.internal.state.config.LockKey;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The holds that have ended while their HTTP client may still rely on them, by lock. Such a hold has left its
 * {@linkplain LockKey#MARKER marker} behind, and keeps the lock taken until the marker is gone. Only the marker's
 * expiry or {@link EndLingering} should delete it.
 *
 * <p>Mount version 8 adds these holds, and version 9 lets a revoked hold linger. Before version 10, a revocation of a
 * lingering hold deletes the marker too.
 */
public final class LingeringHolds extends RecipeState<EndLingering> {
    /** @param peer the proposer that had the hold */
    public record Row(int peer, long token, long grantedAt) {}

    /** Stored with the tables of {@link LockState}. A row needs no charge, because its marker has one. */
    final Table<String, Row> table = new Table<>(Codec.strings(), Codec.records(Row.class), (_, _) -> 0)
            .since(Feature.LINGERING_HOLDS.version());

    private final ConfigState config;

    LingeringHolds(ReplicatedState state, ConfigState config) {
        super(state, EndLingering.class);
        this.config = config;
    }

    /** Returns all rows. Later changes do not affect the result. */
    public PersistentMap<String, Row> rows() {
        return table.rows();
    }

    @Nullable
    Row of(String name) {
        return table.get(name);
    }

    void onHoldEnded(LockState.Request hold, boolean revoked) {
        Version marker = hold.kind() == Kind.LOCK && state.has(Feature.LINGERING_HOLDS) ? marker(hold.name()) : null;
        if (marker == null || marker.revision() < hold.token()) {
            return;
        }
        if (revoked && !state.has(Feature.LINGERING_AFTER_FORCE)) {
            config.delete(LockKey.markerOf(hold.name()));
        } else {
            table.put(hold.name(), new Row(marker.author(), hold.token(), hold.grantedAt()));
        }
    }

    /** @param token that of a current or lingering hold of a {@link Kind#LOCK} */
    Linger lingerOf(String name, long token) {
        boolean begun = lingers(name, token);
        Version marker = marker(name);
        if (marker == null || marker.revision() < token || !(begun || state.has(Feature.LINGERING_AFTER_FORCE))) {
            return Linger.NONE;
        }
        long ttl =
                Objects.requireNonNull(LockKey.MARKER.lifetime(marker.value())).toMillis();
        return new Linger(begun, ttl + ttl / 4);
    }

    /** Returns whether a lingering hold has this token. */
    boolean revoke(String name, long token) {
        return state.has(Feature.REPEATABLE_RELEASE) ? lingers(name, token) : end(name, token);
    }

    @Override
    protected Result apply(EndLingering command) {
        return Result.of(end(command.name(), command.token()));
    }

    /** Returns whether a lingering hold has this token. It ends with the current record. */
    private boolean end(String name, long token) {
        if (!lingers(name, token)) {
            return false;
        }
        config.delete(LockKey.markerOf(name));
        return true;
    }

    private boolean lingers(String name, long token) {
        Row row = of(name);
        return row != null && row.token() == token;
    }

    /** Returns whether the change of the lock's marker has ended a hold. */
    boolean onMarkerChanged(String name) {
        return marker(name) == null && table.remove(name) != null;
    }

    /** Returns only a marker that the leader will delete, so that no other key can block a lock for good. */
    private @Nullable Version marker(String name) {
        String key = LockKey.markerOf(name);
        Version version = config.current(key);
        return config.lockKeys.contains(key) && LockKey.MARKER.lifetime(version.value()) != null ? version : null;
    }
}
