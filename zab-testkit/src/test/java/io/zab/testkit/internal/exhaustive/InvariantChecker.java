package io.zab.testkit.internal.exhaustive;

import io.zab.testkit.internal.invariant.cluster.Predicates;
import io.zab.testkit.internal.model.Model;
import io.zab.testkit.internal.model.Violation;

/**
 * Numbers the states of the model and its invariants. They are part of the cluster state, because later checks depend
 * on earlier events.
 */
final class InvariantChecker {
    private final Fingerprint fingerprint;
    private final ReplayCache<Model, Report> modelStates;
    private final LongIntMap numbers = new LongIntMap();
    /** Caches the next model state by previous state and the step's output. */
    private final LongIntMap verdicts = new LongIntMap();

    /** A step reported to the model. */
    private record Report(int peer, Step step) {
        void applyTo(Model model) {
            step.events().forEach(event -> event.tell(model, model.peer(peer)));
        }
    }

    InvariantChecker(ClassLayouts shapes, int kept) {
        this.fingerprint = new Fingerprint(shapes, Fingerprint.InsertionOrder.IGNORED);
        this.modelStates = new ReplayCache<>(new Copier(shapes), (model, report) -> report.applyTo(model), kept);
    }

    int count() {
        return modelStates.size();
    }

    /** Creates the initial model state and returns its number. */
    int begin(Cluster cluster) {
        Model model = new Model(cluster.size(), cluster.founders(), Predicates.withoutRollBacks());
        numbers.putIfAbsent(hash(model), modelStates.size());
        return modelStates.add(model);
    }

    private long hash(Model model) {
        return fingerprint.of(model, Fingerprint.EPOCH);
    }

    /** Returns a copy of the model in this state. */
    Model of(int modelState) {
        return modelStates.copy(modelState);
    }

    /** Returns the model state after {@code peer} takes {@code step}. Throws if an invariant fails. */
    int check(int modelState, int peer, Step step) {
        long key = (long) modelState << 32 | step.output();
        int known = verdicts.of(key);
        if (known >= 0) {
            return known;
        }
        Report report = new Report(peer, step);
        int next = modelState;
        if (step.remembered() || step.failure() != null) {
            next = after(modelState, report);
        } else {
            report.applyTo(of(modelState));
        }
        verdicts.putIfAbsent(key, next);
        return next;
    }

    private int after(int modelState, Report report) {
        Model after = modelStates.copy(modelState);
        report.applyTo(after);
        RuntimeException failure = report.step.failure();
        if (failure != null) {
            Violation violation = new Violation("NeverThrows", "core", after.peer(report.peer) + " threw " + failure);
            violation.initCause(failure);
            throw violation;
        }
        int known = numbers.putIfAbsent(hash(after), modelStates.size());
        return known < 0 ? modelStates.add(after, modelState, report) : known;
    }
}
