package io.zab.testkit.internal.invariant.cluster;

import io.zab.testkit.internal.model.Model;
import io.zab.testkit.internal.model.Observer;
import io.zab.testkit.internal.model.Violation;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A cluster invariant. Violations carry the class name and a rule id from {@code docs/internals/simulator.md}. */
public abstract class Predicate implements Observer {
    private final String rule;
    private @Nullable Model model;

    Predicate(String rule) {
        this.rule = rule;
    }

    @Override
    public final void attach(Model watched) {
        this.model = watched;
    }

    final Model model() {
        return Objects.requireNonNull(model, "not attached to a model");
    }

    final void check(boolean holds, String format, Object... values) {
        if (!holds) {
            throw broken(format, values);
        }
    }

    /**
     * Creates a violation. Use this on hot paths, because {@link #check} boxes its arguments even when the check
     * passes.
     */
    final Violation broken(String format, Object... values) {
        return new Violation(getClass().getSimpleName(), rule, String.format(Locale.ROOT, format, values));
    }
}
