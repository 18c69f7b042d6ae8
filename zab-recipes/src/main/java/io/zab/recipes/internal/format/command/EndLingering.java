package io.zab.recipes.internal.format.command;

/** Frees the lock if its lingering hold has this token. The result tells whether it has. */
public record EndLingering(String name, long token) implements Command {}
