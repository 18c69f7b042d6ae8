package io.zab.runtime;

import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.IllegalClassFormatException;
import java.lang.instrument.Instrumentation;
import java.security.ProtectionDomain;
import java.util.List;

/**
 * Makes Fray switch threads at every field access in the packages that share state between threads. Its own Java agent does
 * so only at volatile fields, and would miss a flag that is set before a plain field.
 */
public final class FrayAgent implements ClassFileTransformer {
    private final ClassFileTransformer allFields = transformer(true);
    private final ClassFileTransformer volatileFields = transformer(false);

    private FrayAgent() throws ReflectiveOperationException {}

    public static void premain(String arguments, Instrumentation instrumentation) throws ReflectiveOperationException {
        instrumentation.addTransformer(new FrayAgent());
    }

    /** Reflection keeps Fray out of the module's dependencies. */
    private static ClassFileTransformer transformer(boolean allFields) throws ReflectiveOperationException {
        return Class.forName("org.pastalab.fray.instrumentation.base.ApplicationCodeTransformer")
                .asSubclass(ClassFileTransformer.class)
                .getConstructor(boolean.class, List.class)
                .newInstance(allFields, List.of());
    }

    @Override
    public byte[] transform(ClassLoader loader, String name, Class<?> redefined, ProtectionDomain domain, byte[] bytes)
            throws IllegalClassFormatException {
        boolean shared = name.startsWith("io/zab/runtime/") || name.startsWith("io/zab/concurrent/");
        return (shared ? allFields : volatileFields).transform(loader, name, redefined, domain, bytes);
    }
}
