package io.zab.recipes.internal.format;

/**
 * How a hold keeps its lock taken after its end.
 *
 * @param begun whether the hold has ended and lingers
 * @param millis the whole time, which for a current hold follows a forced release; 0 if it does not linger
 */
public record Linger(boolean begun, long millis) {
    public static final Linger NONE = new Linger(false, 0);
}
