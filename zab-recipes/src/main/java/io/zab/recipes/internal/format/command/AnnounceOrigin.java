package io.zab.recipes.internal.format.command;

import io.zab.recipes.internal.format.Origin;

/** It may follow an announcement of version 3 in the same session. */
public record AnnounceOrigin(Announce announce, Origin origin) implements Command {}
