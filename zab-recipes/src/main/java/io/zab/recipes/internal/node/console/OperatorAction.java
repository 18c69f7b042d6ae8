package io.zab.recipes.internal.node.console;

import io.zab.recipes.internal.format.Checks;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** The actions that {@link Operations#perform} offers by name. */
public enum OperatorAction {
    TRIGGER,
    PAUSE,
    RESUME,
    REMOVE,
    END,
    RELEASE,
    REDRIVE,
    DISCARD,
    REDRIVE_ALL,
    DISCARD_ALL,
    RETRY,
    SET,
    ROLLBACK,
    BUDGET,
    QUOTA;

    public static OperatorAction named(String name) {
        return Stream.of(values())
                .filter(action -> action.toString().equals(name))
                .findFirst()
                .orElseThrow(() -> new RefusedException(
                        RefusedException.NOT_FOUND,
                        "There is no action " + Checks.quote(name) + ". Use one of " + List.of(values())));
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
