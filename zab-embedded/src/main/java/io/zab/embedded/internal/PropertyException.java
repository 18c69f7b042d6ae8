package io.zab.embedded.internal;

import io.zab.StartException;
import java.util.function.Supplier;

/** A start-up failure whose message names the {@code zab.*} properties to correct. */
public final class PropertyException extends StartException {
    private static final long serialVersionUID = 1;

    public PropertyException(String message) {
        super(message);
    }

    public PropertyException(String message, Throwable cause) {
        super(message, cause);
    }

    /** Returns the result of {@code use}, and blames {@code property} if it rejects its argument. */
    public static <T> T naming(String property, Supplier<T> use) {
        try {
            return use.get();
        } catch (IllegalArgumentException | StartException e) {
            throw new PropertyException(property + " is invalid: " + e.getMessage(), e);
        }
    }
}
