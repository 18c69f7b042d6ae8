package io.zab.recipes.internal.process;

import io.zab.concurrent.RelayedLogger;
import org.slf4j.Logger;

/** The logger of the recipes. It has the entry class's name, by which users configure it. */
public final class RecipeLog {
    public static final Logger LOG = RelayedLogger.of("io.zab.recipes.Coordination");

    private RecipeLog() {}
}
