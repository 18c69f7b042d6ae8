package io.zab.testkit.internal.sim;

import io.zab.PeerId;
import io.zab.protocol.ChangeOutcome;
import io.zab.protocol.ChangeRequest;
import io.zab.testkit.internal.invariant.peer.ChangeOutcomes;
import io.zab.testkit.internal.model.ModelChange;
import io.zab.testkit.internal.model.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.function.Consumer;

/** Submits voter changes to a process, and checks that each completes once. */
public final class SimChanges {
    private static final class Request implements ChangeRequest {
        private final ModelChange change;
        private final boolean settingsUpdated;
        private final Consumer<ChangeOutcome> caller;
        private long deadlineNanos;

        Request(ModelChange change, boolean settingsUpdated, long deadlineNanos, Consumer<ChangeOutcome> caller) {
            this.change = change;
            this.settingsUpdated = settingsUpdated;
            this.deadlineNanos = deadlineNanos;
            this.caller = caller;
        }

        @Override
        public SortedSet<PeerId> added() {
            return change.added();
        }

        @Override
        public SortedSet<PeerId> removed() {
            return change.removed();
        }

        @Override
        public boolean settingsUpdated() {
            return settingsUpdated;
        }

        @Override
        public long deadlineNanos() {
            return deadlineNanos;
        }
    }

    private final SimProcess process;
    private final Environment environment;
    private final List<Request> open = new ArrayList<>();

    SimChanges(SimProcess process, Environment environment) {
        this.process = process;
        this.environment = environment;
    }

    /** Submits a change that the model has recorded. {@code caller} receives the outcome during a protocol round. */
    public void submit(
            ModelChange change, boolean settingsUpdated, long deadlineNanos, Consumer<ChangeOutcome> caller) {
        Request request = new Request(change, settingsUpdated, deadlineNanos, caller);
        open.add(request);
        environment.note(
                process.id(), "CHANGE", change + (settingsUpdated ? ", settings updated" : ""), change.number());
        process.input(quorumPeers -> quorumPeers.peer().change(request));
    }

    /** Returns the number of changes without an outcome. */
    int unanswered() {
        return open.size();
    }

    /** Moves the deadlines of all open requests to the present, so that none starts a change later. */
    void expire() {
        open.forEach(request -> request.deadlineNanos = process.clock());
    }

    void changed(ChangeRequest asked, ChangeOutcome outcome) {
        Request request = (Request) asked;
        if (!open.remove(request)) {
            throw new Violation("L2", "core", process.model() + " completed " + request.change + " twice");
        }
        environment.note(
                process.id(),
                "CHANGED",
                request.change + " " + outcome,
                ChangeOutcomes.resultOf(outcome).ordinal());
        ChangeOutcomes.report(environment.model(), request.change, outcome);
        request.caller.accept(outcome);
    }
}
