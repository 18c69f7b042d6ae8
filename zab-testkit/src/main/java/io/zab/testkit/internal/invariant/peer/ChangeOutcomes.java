package io.zab.testkit.internal.invariant.peer;

import io.zab.PeerId;
import io.zab.protocol.ChangeOutcome;
import io.zab.testkit.internal.model.Model;
import io.zab.testkit.internal.model.ModelChange;
import java.util.Collections;
import java.util.Set;

/** Reports the outcomes of voter changes to the model, which does not know the protocol's types. */
public final class ChangeOutcomes {
    private ChangeOutcomes() {}

    public static ModelChange.Result resultOf(ChangeOutcome outcome) {
        return switch (outcome) {
            case ChangeOutcome.Applied _ -> ModelChange.Result.APPLIED;
            case ChangeOutcome.NotApplied _ -> ModelChange.Result.NOT_APPLIED;
            case ChangeOutcome.Unknown _ -> ModelChange.Result.UNKNOWN;
        };
    }

    public static void report(Model model, ModelChange change, ChangeOutcome outcome) {
        Set<PeerId> voters = outcome instanceof ChangeOutcome.Applied applied
                ? applied.members().voters()
                : Collections.emptySet();
        model.voterSets().finished(change, resultOf(outcome), voters);
    }
}
