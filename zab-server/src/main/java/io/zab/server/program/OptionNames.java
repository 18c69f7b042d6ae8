package io.zab.server.program;

/** Rewrites the library's advice, which names Java methods, in terms of this program's options. */
public final class OptionNames {
    private OptionNames() {}

    public static String translate(String message) {
        return message.replace("dynamicMembership()", "--dynamic")
                .replace("observer()", "--observer")
                .replace("settingsUpdated()", "--settings-updated")
                .replace("joinOnly()", "--join-only")
                .replace("clusterId(...)", "--cluster-id")
                .replaceAll("\\bclusterId\\(\"(.*?)\"\\)", "--cluster-id $1")
                .replaceAll("\\bbootstrapWait\\(\\S+\\)", "--bootstrap-wait")
                .replaceAll("NettyTransport\\.builder\\(\\)\\.bindHost\\(\"(.*?)\"\\)", "--bind $1")
                .replaceAll("\\bcluster\\(\\.\\.\\.\\)", "--name")
                .replace("peers(...)", "--cluster")
                .replaceAll("\\bid\\(\\.\\.\\.\\)", "--id")
                .replaceAll("\\bid\\((-?[0-9]+)\\)", "--id $1");
    }
}
