package io.zab.recipes.internal.state;

import io.zab.recipes.Limits;
import io.zab.recipes.internal.format.ClaimId;
import io.zab.recipes.internal.format.Kind;
import io.zab.recipes.internal.format.Result;
import io.zab.recipes.internal.format.View;
import io.zab.recipes.internal.format.command.Command;
import io.zab.recipes.internal.format.command.Records;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One recipe's share of the replicated state. Its methods must be deterministic and must not throw for any command. A
 * command that is refused changes nothing. The commands and rows of a released part never change, so a later mount version
 * adds a part.
 *
 * @param <C> the sealed interface of its commands
 */
public abstract class RecipeState<C extends Command> {
    /** A part whose names no other kind of recipe may use. */
    public interface NameOwner {
        /** Returns what this part uses the name for; null if it does not use it. */
        @Nullable
        Kind kindOf(String name);
    }

    /** A part that has work at the end of every record. Grants are computed there, once. */
    public interface Finisher {
        void finishRecord();
    }

    protected final ReplicatedState state;
    private final int code;
    private final Class<C> commands;

    protected RecipeState(ReplicatedState state, Class<C> commands) {
        this(state, Records.codeOf(commands), commands);
    }

    RecipeState(ReplicatedState state, int code, Class<C> commands) {
        this.state = state;
        this.code = code;
        this.commands = commands;
    }

    final int code() {
        return code;
    }

    final Result decodeAndApply(byte[] record) {
        Command command = Records.decode(record);
        return command == null ? ReplicatedState.MALFORMED : apply(commands.cast(command));
    }

    /** Returns the result for the proposer. */
    protected abstract Result apply(C command);

    /** Returns its tables, in snapshot order. */
    protected List<? extends Section> tables() {
        return List.of();
    }

    /** Rebuilds the indexes from the tables, and registers the claims again. */
    protected void reindex() {}

    /** Returns the tables whose rows count against {@link Limits#TOTAL_BYTES}. */
    protected List<? extends Section> chargedTables() {
        return tables();
    }

    /** Ends one of this part's claims, because its process withdrew it or its session ended. */
    protected void endClaim(ClaimId claim, boolean sessionEnded) {}

    /** Returns what the owner of one of this part's claims needs to know about it. */
    public View.OfClaim viewOf(ClaimId claim) {
        return new View.Present(claim);
    }

    /** Returns whether one of this part's claims is still waiting. */
    protected boolean isWaiting(ClaimId claim) {
        return false;
    }

    /** Returns whether one of this part's claims has the given token; {@code item} is 0 unless it is a work item. */
    protected boolean isHeld(ClaimId claim, long item, long token) {
        return false;
    }

    /** The session of one of this part's claims has become suspected, or has refuted the suspicion. */
    protected void onSuspicionChanged(ClaimId claim) {}

    /** The session of one of this part's claims has announced its application. */
    protected void onAnnounced(ClaimId claim) {}

    /** The session of one of this part's claims has announced the origin of its application's name. */
    protected void onOriginAnnounced(ClaimId claim) {}

    /** A session has ended, after all its claims. */
    protected void onSessionEnded(long session) {}

    /** One of this part's timers has fired. */
    protected void onTimer(long id) {}

    /** Returns what this part stores under its users' names; null if it stores nothing. */
    protected @Nullable Inventory inventory() {
        return null;
    }
}
