package io.zab.recipes.internal.state.latch;

import io.zab.Codec;
import io.zab.collect.PersistentMap;
import io.zab.recipes.Limits;
import io.zab.recipes.internal.format.Answer;
import io.zab.recipes.internal.format.Category;
import io.zab.recipes.internal.format.Charges;
import io.zab.recipes.internal.format.Checks;
import io.zab.recipes.internal.format.Kind;
import io.zab.recipes.internal.format.Refusal;
import io.zab.recipes.internal.format.Result;
import io.zab.recipes.internal.format.command.LatchCommand;
import io.zab.recipes.internal.state.Inventory;
import io.zab.recipes.internal.state.RecipeState;
import io.zab.recipes.internal.state.ReplicatedState;
import io.zab.recipes.internal.state.Table;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The replicated latches. A latch exists from its first participant on, and forgets its participants when it opens. */
public final class LatchState extends RecipeState<LatchCommand> implements RecipeState.NameOwner {

    private record Progress(int count, int arrived) {}

    private record Participant(String latch, String name) implements Comparable<Participant> {
        @Override
        public int compareTo(Participant other) {
            int order = latch.compareTo(other.latch);
            return order != 0 ? order : name.compareTo(other.name);
        }
    }

    private final Table<String, Progress> latches = new Table<>(
            Codec.strings(), Codec.records(Progress.class), (name, _) -> Charges.ofRow(name), (name, _) -> name);
    /** The value is the zxid of the participant's count-down. */
    private final Table<Participant, Long> participants = new Table<>(
            Codec.records(Participant.class),
            Codec.longs(),
            (participant, _) -> Charges.ofRow(participant.latch() + participant.name()),
            (participant, _) -> participant.latch());

    private @Nullable String opened;
    private long openedAt;

    public LatchState(ReplicatedState state) {
        super(state, LatchCommand.class);
    }

    /** Returns the latch that the last record opened; null if it opened none. */
    public @Nullable String justOpened() {
        return openedAt == state.zxid() ? opened : null;
    }

    /** Returns the number of missing participants, or a refusal. */
    public Answer remaining(String name, int count) {
        Refusal refusal = check(name, count);
        Progress progress = latches.get(name);
        return refusal != null
                ? Answer.refused(refusal)
                : Answer.of(progress == null ? count : count - progress.arrived());
    }

    private @Nullable Refusal check(String name, int count) {
        Progress progress = latches.get(name);
        if (progress != null && progress.count() != count) {
            return Refusal.conflict(Kind.LATCH.named(name) + " is in use with a count of " + progress.count() + ", not "
                    + count + ". Use the same count on every node, or delete the latch");
        }
        return Checks.first(state.checkName(Kind.LATCH, name), Checks.range("the count", count, 1, Limits.PARTIES));
    }

    @Override
    protected Result apply(LatchCommand command) {
        return switch (command) {
            case LatchCommand.CountDown countDown -> countDown(countDown);
            case LatchCommand.Delete(String name) -> delete(name);
        };
    }

    private Result delete(String name) {
        Refusal refusal = state.checkName(Kind.LATCH, name);
        if (refusal != null) {
            return refusal;
        }
        forgetParticipants(name);
        return Result.of(latches.remove(name) != null);
    }

    private Result countDown(LatchCommand.CountDown countDown) {
        String name = countDown.name();
        Refusal refusal =
                Checks.first(check(name, countDown.count()), Checks.name("participant", countDown.participant()));
        if (refusal != null) {
            return refusal;
        }
        Progress progress = latches.get(name);
        int arrived = progress == null ? 0 : progress.arrived();
        Participant participant = new Participant(name, countDown.participant());
        if (arrived == countDown.count() || participants.get(participant) != null) {
            return Result.TRUE;
        }
        refusal = state.checkMemory(name, Charges.ofRow(name) + Charges.ofRow(name + participant.name()));
        if (refusal != null) {
            return refusal;
        }
        latches.put(name, new Progress(countDown.count(), arrived + 1));
        participants.put(participant, state.zxid());
        if (arrived + 1 == countDown.count()) {
            forgetParticipants(name);
            opened = name;
            openedAt = state.zxid();
        }
        return Result.TRUE;
    }

    private void forgetParticipants(String latch) {
        for (PersistentMap.Node<Participant, Long> row : participants.rows().from(new Participant(latch, ""))) {
            if (!row.key().latch().equals(latch)) {
                return;
            }
            participants.remove(row.key());
        }
    }

    @Override
    public @Nullable Kind kindOf(String name) {
        return latches.get(name) == null ? null : Kind.LATCH;
    }

    @Override
    protected List<Table<?, ?>> tables() {
        return List.of(latches, participants);
    }

    @Override
    protected Inventory inventory() {
        return new Inventory(
                Category.LATCHES,
                () -> latches.items((name, progress, bytes) -> {
                    // The lengths of the participants' names are left out.
                    int rows = progress.arrived() < progress.count() ? 1 + progress.arrived() : 1;
                    return new Inventory.Item(name, 0, rows * bytes, true);
                }),
                (name, _) -> delete(name).equals(Result.TRUE));
    }
}
