package io.zab.recipes.internal.format.command;

import io.zab.Tag;
import io.zab.recipes.Limits;
import io.zab.recipes.internal.format.Checks;
import io.zab.recipes.internal.format.ClaimId;
import io.zab.recipes.internal.format.Refusal;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The commands of the configuration store. */
public sealed interface ConfigCommand extends Command {
    /** One condition or write of a transaction. */
    sealed interface Operation {
        /** @param revision 0 requires that the key is absent */
        @Tag(1)
        record IfRevision(String key, long revision) implements Operation {}

        @Tag(2)
        record IfHeld(ClaimId claim, long item, long token) implements Operation {}

        @Tag(3)
        record Put(String key, byte[] value, boolean ephemeral) implements Operation {}

        @Tag(4)
        record Delete(String key) implements Operation {}
    }

    /**
     * A transaction. Its result is false if a condition fails, else the new revision, or 0 if nothing changed.
     *
     * @param session owns the ephemeral keys that it writes; 0 if there are none
     */
    @Tag(1)
    record Commit(long session, List<Operation> operations) implements ConfigCommand {}

    @Tag(2)
    record Rollback(String key, long toRevision, long expectedRevision) implements ConfigCommand {}

    /** Deletes a key only if this registration of the proposer wrote its current version. */
    @Tag(3)
    record Unregister(String key, long registration) implements ConfigCommand {}

    /** Writes an ephemeral key and marks the version with the registration. Its result is the new revision. */
    @Tag(4)
    record Register(long session, long registration, String key, byte[] value) implements ConfigCommand {}

    /** Checks what does not depend on the state. */
    static @Nullable Refusal check(List<Operation> operations) {
        if (operations.size() > Limits.TXN_OPERATIONS) {
            return Refusal.limit("the transaction has " + operations.size() + " operations, and the limit is "
                    + Limits.TXN_OPERATIONS + ". Split it");
        }
        Refusal refusal = null;
        for (Operation operation : operations) {
            refusal = switch (operation) {
                case Operation.Put put ->
                    Checks.first(refusal, Checks.name("key", put.key()), Checks.value(put.value()));
                case Operation.Delete(String key) -> Checks.first(refusal, Checks.name("key", key));
                case Operation.IfRevision condition -> Checks.first(refusal, Checks.name("key", condition.key()));
                case Operation.IfHeld _ -> refusal;
            };
        }
        return refusal;
    }
}
