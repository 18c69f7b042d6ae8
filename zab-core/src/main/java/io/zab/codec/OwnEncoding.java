package io.zab.codec;

import io.zab.Codec;

/** Finds the codecs that override {@link Codec#encode(Object)}, whose bytes can differ from those of {@link Codec#write}. */
final class OwnEncoding extends ClassValue<Boolean> {
    private static final OwnEncoding BY_CLASS = new OwnEncoding();

    private OwnEncoding() {}

    static boolean isUsedBy(Codec<?> codec) {
        return BY_CLASS.get(codec.getClass());
    }

    @Override
    protected Boolean computeValue(Class<?> type) {
        try {
            return type.getMethod("encode", Object.class).getDeclaringClass() != Codec.class;
        } catch (NoSuchMethodException | LinkageError _) {
            return true; // An obfuscator has renamed it, or an optional class is missing. Calling it is always correct.
        }
    }
}
