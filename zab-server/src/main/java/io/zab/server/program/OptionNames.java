package io.zab.server.program;

import io.zab.embedded.internal.Advice;
import io.zab.embedded.internal.Key;

/** Rewrites the library's advice, which names Java methods, in terms of this program's options. */
public final class OptionNames {

    private OptionNames() {}

    /** Names the flags. This suits a message of another process, whose way of starting is unknown. */
    public static String translate(String message) {
        return Advice.replaceOptions(message, Key::flagOrProperty).replace("settingsUpdated()", "--settings-updated");
    }
}
