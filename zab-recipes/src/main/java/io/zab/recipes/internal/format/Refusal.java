package io.zab.recipes.internal.format;

import io.zab.NotAppliedException;
import io.zab.Tag;
import io.zab.recipes.LimitExceededException;
import io.zab.recipes.Limits;
import io.zab.recipes.NameConflictException;
import io.zab.recipes.SessionLostException;

/** The result of a command that was rejected and changed nothing. */
@Tag(3)
public record Refusal(Cause cause, String message) implements Result {
    /** Decides which exception the caller gets. */
    public enum Cause {
        INVALID,
        LIMIT,
        /** The budget, a heap or a quota is used up. */
        MEMORY,
        CONFLICT,
        /** A queue was created with other bounds. */
        OTHER_BOUNDS,
        NOT_FOUND,
        IN_USE,
        SESSION_ENDED,
        /** The process submits the claim again once its session is no longer suspected. */
        SESSION_SUSPECTED
    }

    public static final Refusal SESSION_ENDED =
            new Refusal(Cause.SESSION_ENDED, "this node's session has ended. Try again in the new session");
    public static final Refusal SESSION_SUSPECTED =
            new Refusal(Cause.SESSION_SUSPECTED, "this node's session is suspected. Try again");

    public static Refusal invalid(String message) {
        return new Refusal(Cause.INVALID, message);
    }

    public static Refusal limit(String message) {
        return new Refusal(Cause.LIMIT, message);
    }

    public static Refusal conflict(String message) {
        return new Refusal(Cause.CONFLICT, message);
    }

    public RuntimeException toException() {
        String text = "Not applied: " + message;
        return switch (cause) {
            case INVALID -> new IllegalArgumentException(text);
            case LIMIT, MEMORY -> new LimitExceededException(text);
            case CONFLICT, OTHER_BOUNDS -> new NameConflictException(text);
            case NOT_FOUND, IN_USE, SESSION_SUSPECTED -> new NotAppliedException(text);
            case SESSION_ENDED -> new SessionLostException(text);
        };
    }

    public static Refusal tooManyClaims() {
        return Refusal.limit("this node has " + Limits.CLAIMS_PER_SESSION
                + " holds, waits and deliveries, which is the limit. Release or acknowledge some first");
    }
}
