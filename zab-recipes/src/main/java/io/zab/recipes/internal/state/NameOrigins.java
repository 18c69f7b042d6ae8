package io.zab.recipes.internal.state;

import io.zab.Codec;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Records for each session whether the user chose its application's name. A part of mount version 4. */
public final class NameOrigins extends RecipeState<NameOrigins.Announce> {
    /** @param chosen false if the name is a framework's default */
    public record Origin(boolean chosen) {}

    /** It may follow an announcement of version 3 in the same session. */
    public record Announce(Applications.Announce announce, Origin origin) {}

    private final Table<Long, Origin> rows =
            new Table<>(Codec.longs(), Codec.records(Origin.class), (session, origin) -> 0);

    NameOrigins(ReplicatedState state) {
        super(state, 68, Codec.records(Announce.class));
    }

    /** Returns null if the session has not announced an origin. */
    public @Nullable Origin of(long session) {
        return rows.get(session);
    }

    @Override
    protected Object apply(Announce command) {
        long session = command.announce().session();
        Object result = state.applications().apply(command.announce());
        if (result.equals(true)) {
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
