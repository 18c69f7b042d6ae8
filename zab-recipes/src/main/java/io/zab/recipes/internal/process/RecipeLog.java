package io.zab.recipes.internal.process;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The logger of the recipes. It has the entry class's name, by which users configure it. */
public final class RecipeLog {
    public static final Logger LOG = LoggerFactory.getLogger("io.zab.recipes.Coordination");

    private RecipeLog() {}
}
