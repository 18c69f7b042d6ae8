package io.zab.embedded.internal;

import io.zab.ZabNode;
import io.zab.embedded.Zab;
import io.zab.recipes.Coordination;
import io.zab.release.Releases;
import java.security.CodeSource;

/** Refuses to start on the jars of two releases, before a missing method can hide that cause. */
public final class OneRelease {
    private OneRelease() {}

    /** @throws IllegalStateException if the core, the recipes, this module and its callers are not of one release */
    public static void require() {
        try {
            Releases.requireOne(Zab.class, Coordination.class);
        } catch (NoClassDefFoundError e) {
            throw new IllegalStateException(
                    "The class path mixes two releases of zab: " + jarOf(ZabNode.class) + " is older than "
                            + jarOf(OneRelease.class)
                            + ". Give all of zab's dependencies one version, and build with \"mvn clean\"",
                    e);
        }
    }

    private static String jarOf(Class<?> type) {
        CodeSource source = type.getProtectionDomain().getCodeSource();
        return source == null ? "the jar of " + type.getName() : String.valueOf(source.getLocation());
    }
}
