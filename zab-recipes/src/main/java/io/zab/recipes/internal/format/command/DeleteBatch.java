package io.zab.recipes.internal.format.command;

import io.zab.recipes.internal.format.Category;
import java.util.List;

/** Its result is the number of deleted targets. */
public record DeleteBatch(Category category, List<Target> targets) implements Command {
    /** Keeps the apply thread from spending long on one record. */
    public static final int TARGETS_MAX = 1_000;

    public record Target(String name, long id) {}
}
