package io.zab.recipes.config;

import static java.nio.charset.StandardCharsets.UTF_8;

/** Converts between test strings and configuration values. */
final class Values {
    private Values() {}

    static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }

    static String text(Entry entry) {
        return new String(entry.value(), UTF_8);
    }
}
