package io.zab.embedded;

import java.util.List;
import java.util.regex.Pattern;

/** Restates the library's messages for users who configure a node through {@code zab.*} properties. */
public final class PropertyNames {
    /** Replaces the way in which the library's messages name an option. */
    private record Renaming(Pattern option, String property) {
        Renaming(String option, String property) {
            this(Pattern.compile("(?<![\\w./-])" + option), property);
        }
    }

    private static final List<Renaming> RENAMINGS = List.of(
            new Renaming("(id|peers|cluster)\\(\\.\\.\\.\\)", "zab.$1"),
            new Renaming("(id|peers|cluster)\\((-?\\d+|\".*?\")\\)", "zab.$1=$2"),
            new Renaming("observer\\(\\)", "zab.observer=true"),
            new Renaming("dynamicMembership\\(\\)", "zab.dynamic-membership=true"),
            new Renaming("joinOnly\\(\\)", "zab.join-only=true"),
            new Renaming("clusterId\\(\\.\\.\\.\\)", "zab.cluster-id"),
            new Renaming("clusterId\\((\".*?\")\\)", "zab.cluster-id=$1"),
            new Renaming("bootstrapWait\\((\\S+)\\)", "zab.bootstrap-wait=$1"),
            new Renaming("dataDir\\(\\.\\.\\.\\)", "zab.data-dir"),
            new Renaming("proposeTimeout\\((\\S+)\\)", "zab.propose-timeout=$1"),
            new Renaming("payloadBytesMax\\((\\d+)\\)", "zab.payload-max=$1B"),
            new Renaming("payloadBytesMax(\\(\\.\\.\\.\\))?", "zab.payload-max"),
            new Renaming("memoryBudget\\b", "zab.memory-budget"),
            new Renaming("segmentBytes\\b", "zab.segment-size"),
            new Renaming("diskReserve\\b", "zab.disk-reserve"),
            new Renaming("outstandingMax: requests", "zab.outstanding-max.requests"),
            new Renaming("outstandingMax: bytes", "zab.outstanding-max.size"),
            new Renaming("outstandingMax\\(\\.\\.\\.\\)", "zab.outstanding-max"),
            new Renaming("snapshotEvery: transactions", "zab.snapshot-every.transactions"),
            new Renaming("snapshotEvery: logBytes", "zab.snapshot-every.log-size"),
            new Renaming("timeouts\\(\\.\\.\\.\\): heartbeat", "zab.timeouts.heartbeat"),
            new Renaming("(?:timeouts\\(\\.\\.\\.\\): )?(follower|leader)Timeout\\b", "zab.timeouts.$1"),
            new Renaming("timeouts\\(\\.\\.\\.\\)", "zab.timeouts"),
            new Renaming("The lease of the recipes", "zab.recipes.lease"),
            new Renaming("NettyTransport\\.builder\\(\\)\\.bindHost\\(\"(.*?)\"\\)", "zab.transport.bind-host=$1"));

    private PropertyNames() {}

    /** Replaces the builder options in a message with the properties that set them. */
    public static String replaceOptions(String message) {
        String renamed = message;
        for (Renaming renaming : RENAMINGS) {
            renamed = renaming.option.matcher(renamed).replaceAll(renaming.property);
        }
        return renamed;
    }
}
