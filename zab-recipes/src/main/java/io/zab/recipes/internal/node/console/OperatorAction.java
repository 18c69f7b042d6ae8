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
    RELEASE_NOW,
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

    /** Returns whether this action uses {@code seen}, {@code to}, {@code value} or {@code filter}. */
    public boolean takes(String parameter) {
        return switch (this) {
            case TRIGGER, PAUSE, RESUME, REMOVE -> false;
            case END, RELEASE, RELEASE_NOW, REDRIVE, DISCARD, RETRY -> parameter.equals("seen");
            case REDRIVE_ALL, DISCARD_ALL -> List.of("seen", "filter").contains(parameter);
            case SET -> List.of("seen", "value").contains(parameter);
            case ROLLBACK -> List.of("seen", "to").contains(parameter);
            case BUDGET, QUOTA -> parameter.equals("value");
        };
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
