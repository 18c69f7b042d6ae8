package io.zab.server.program;

/** Rewrites the library's advice, which names Java methods, in terms of this program's options. */
public final class OptionNames {
    private OptionNames() {}

    public static String translate(String message) {
        return message.replace("dynamicMembership()", "--dynamic")
                .replace("observer()", "--observer")
                .replace("settingsUpdated()", "--settings-updated")
                .replace("peers(...)", "--cluster")
                .replaceAll("\\bid\\(\\.\\.\\.\\)", "--id")
                .replaceAll("\\bid\\((-?[0-9]+)\\)", "--id $1");
    }
}
