package io.zab.recipes.internal.format.command;

/** Raises the version of the state, and does nothing else; see {@link Records#upgradeTo}. */
public record UpgradeCommand() implements Command {}
