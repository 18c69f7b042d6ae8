package io.zab.recipes.internal.format.command;

/** A command of the replicated state. {@link Records} lists all kinds. */
public interface Command {}
