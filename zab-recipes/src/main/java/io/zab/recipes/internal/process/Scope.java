package io.zab.recipes.internal.process;

/** Marks the consumers, runners and workers that finish together. */
public final class Scope {
    /** Covers every other scope. */
    public static final Scope NODE = new Scope();

    public boolean covers(Scope other) {
        return equals(NODE) || equals(other);
    }
}
