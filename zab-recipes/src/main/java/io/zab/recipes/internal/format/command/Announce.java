package io.zab.recipes.internal.format.command;

import io.zab.recipes.internal.format.Application;

/** Names a session's application. */
public record Announce(long session, Application application) implements Command {}
