package io.zab.recipes;

import io.zab.NotAppliedException;

/** The name is in use by another kind of recipe, or with another capacity or other options. Nothing was changed. */
public final class NameConflictException extends NotAppliedException {
    private static final long serialVersionUID = 1;

    public NameConflictException(String message) {
        super(message);
    }
}
