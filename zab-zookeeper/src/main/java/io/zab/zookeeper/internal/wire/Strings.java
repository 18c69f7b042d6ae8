package io.zab.zookeeper.internal.wire;

/** Measures the text that clients send. */
public final class Strings {
    private Strings() {}

    /** Returns the bytes that the JVM needs for these characters: one each if all are Latin-1, and otherwise two. */
    public static int heapBytes(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) > 0xff) {
                return 2 * text.length();
            }
        }
        return text.length();
    }
}
