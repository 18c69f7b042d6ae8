package io.zab.embedded.internal;

/** Restates the library's messages for users who configure a node through {@code zab.*} properties. */
public final class PropertyNames {
    private PropertyNames() {}

    /** Replaces the builder options in a message with the properties that set them. */
    public static String replaceOptions(String message) {
        return Advice.replaceOptions(message, Key::toString);
    }
}
