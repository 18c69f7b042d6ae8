package io.zab.recipes.internal.process;

import io.zab.NotAppliedException;

/** The cluster serves no client until an operator finishes its upgrade. */
public final class UpgradeHeldException extends NotAppliedException {
    private static final long serialVersionUID = 1L;

    public UpgradeHeldException(String problem) {
        super("Not applied: " + problem);
    }
}
