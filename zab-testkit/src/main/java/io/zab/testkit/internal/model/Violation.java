package io.zab.testkit.internal.model;

import java.util.Locale;

/** Thrown when an invariant is violated. The message names the invariant and the values involved. */
public final class Violation extends AssertionError {
    private static final long serialVersionUID = 1;

    private final String broken;
    private String context = "";

    /** Creates a violation. {@code rule} is a rule id of the protocol specification, or a keyword. */
    public Violation(String invariant, String rule, String what) {
        super(invariant + " (" + rule + "): " + what);
        this.broken = invariant + " (" + rule + ")";
    }

    /** Returns the invariant's name and rule, without the values. */
    public String rule() {
        return broken;
    }

    /** Returns the lines that describe what the application's state machine had done, or an empty string. */
    public String context() {
        return context;
    }

    /** Sets the {@link #context} and returns this violation. */
    public Violation withContext(String lines) {
        context = lines;
        return this;
    }

    /** Creates a violation that the model or the simulator detected directly. */
    public static Violation of(String rule, String format, Object... values) {
        return new Violation("Model", rule, String.format(Locale.ROOT, format, values));
    }
}
