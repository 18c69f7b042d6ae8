package io.zab.recipes.internal.node.console;

import io.zab.recipes.Limits;
import io.zab.recipes.internal.format.Checks;
import java.util.regex.Pattern;

/** Names an operator's actions for the {@link Audit}. A name has the action's target, but never a setting's value. */
public final class ActionNames {
    /** A size that needs no quotes. A refused action has not had its size checked. */
    private static final Pattern SIZE = Pattern.compile("[\\w. ]{1,32}");

    private ActionNames() {}

    /** Names an action that needs only its target and, if it takes one, the token or id that the operator saw. */
    public static String of(OperatorAction action, String name, long seen) {
        return of(action, name, seen, Operations.ABSENT, "", "");
    }

    /** Names an action with the parameters of {@link Operations#perform}. */
    public static String of(OperatorAction action, String name, long seen, long to, String value, String filter) {
        return switch (action) {
            case TRIGGER, PAUSE, RESUME, REMOVE -> action + " job " + quote(name);
            case END -> "end run " + seen + " of job " + quote(name);
            case RELEASE -> "release hold " + seen + " of " + quote(name);
            case RELEASE_NOW -> "release hold " + seen + " of " + quote(name) + " now";
            case REDRIVE, DISCARD, RETRY -> action + " message " + seen + " of queue " + quote(name);
            case REDRIVE_ALL, DISCARD_ALL ->
                (action == OperatorAction.REDRIVE_ALL ? "redrive" : "discard") + " all dead letters"
                        + (filter.isEmpty() ? "" : " with cause " + Checks.quote(filter)) + " of queue " + quote(name);
            case SET -> "set key " + quote(name);
            case ROLLBACK -> "restore revision " + to + " of key " + quote(name);
            case BUDGET -> "set budget " + quote(value.strip());
            case QUOTA ->
                "set quota " + (SIZE.matcher(value.strip()).matches() ? value.strip() : quote(value)) + " of namespace "
                        + quote(name);
        };
    }

    public static String of(Purge purge) {
        return "purge " + purge.category().label() + (purge.isPrefix() ? " with prefix " : " of ")
                + quote(purge.name());
    }

    public static String delete(String key) {
        return "delete key " + quote(key);
    }

    public static String rollback(String key, long to) {
        return of(OperatorAction.ROLLBACK, key, Operations.ABSENT, to, "", "");
    }

    private static String quote(String name) {
        return Checks.quote(name, Limits.NAME_BYTES);
    }
}
