package io.zab.recipes.internal.state;

import io.zab.Codec;
import io.zab.recipes.internal.format.Origin;
import io.zab.recipes.internal.format.Result;
import io.zab.recipes.internal.format.command.AnnounceOrigin;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Records for each session whether the user chose its application's name. A part of mount version 4. */
public final class NameOrigins extends RecipeState<AnnounceOrigin> {

    private final Table<Long, Origin> rows = new Table<>(Codec.longs(), Codec.records(Origin.class), (_, _) -> 0);

    NameOrigins(ReplicatedState state) {
        super(state, AnnounceOrigin.class);
    }

    /** Returns null if the session has not announced an origin. */
    public @Nullable Origin of(long session) {
        return rows.get(session);
    }

    @Override
    protected Result apply(AnnounceOrigin command) {
        long session = command.announce().session();
        Result result = state.applications().apply(command.announce());
        if (result.equals(Result.TRUE)) {
            rows.put(session, command.origin());
            state.claimsOf(session).forEach((claim, part) -> part.onOriginAnnounced(claim));
        }
        return result;
    }

    @Override
    protected void onSessionEnded(long session) {
        rows.remove(session);
    }

    @Override
    protected List<Table<?, ?>> tables() {
        return List.of(rows);
    }
}
