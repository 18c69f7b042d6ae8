package io.zab.release;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Checks that the classes in use belong to one release of zab.
 *
 * <p>An old jar cannot run this check, so each module calls it where an application enters it. The check covers the core, the
 * calling modules and the given classes. A jar that is shadowed or unused is none of those, and does no harm.
 */
public final class Releases {
    private static final String CORE = "io.zab.ZabNode";
    private static final StackWalker STACK = StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE);

    private Releases() {}

    /**
     * Compares the versions of the jars.
     *
     * @param used classes that the caller is about to use. Their superclasses count too
     * @throws IllegalStateException if two of the jars state different versions
     */
    public static void requireOne(Class<?>... used) {
        Class<?> core = coreSeenBy(Releases.class);
        if (core == null) {
            return;
        }
        List<Class<?>> classes = new ArrayList<>(Arrays.asList(used));
        classes.addFirst(core);
        STACK.forEach(frame -> classes.add(frame.getDeclaringClass()));
        ReleaseJar first = null;
        for (Class<?> each : classes) {
            for (Class<?> type = each; type != null; type = type.getSuperclass()) {
                // An application server may run another copy of zab, whose thread has called this one.
                ReleaseJar jar = isZabs(type) && core.equals(coreSeenBy(type)) ? ReleaseJar.of(type) : null;
                if (first == null) {
                    first = jar;
                } else if (jar != null && !jar.version().equals(first.version())) {
                    throw new IllegalStateException("The class path mixes two releases of zab: " + first + " and " + jar
                            + ". Give all of zab's dependencies one version, and build with \"mvn clean\","
                            + " which removes the old jars");
                }
            }
        }
    }

    /** This package does not count, because it comes from a shadowed core if the first one lacks it. */
    private static boolean isZabs(Class<?> type) {
        return type.getName().startsWith("io.zab.") && !type.getPackageName().equals(Releases.class.getPackageName());
    }

    private static @Nullable Class<?> coreSeenBy(Class<?> type) {
        try {
            return Class.forName(CORE, false, type.getClassLoader());
        } catch (ClassNotFoundException _) {
            return null;
        }
    }
}
