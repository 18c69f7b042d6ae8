package io.zab.spring;

import io.zab.DataDirectoryException;
import io.zab.StartException;
import java.util.List;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** A start-up failure whose message names the {@code zab.*} properties to correct. */
final class PropertyException extends StartException {
    private static final long serialVersionUID = 1;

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

    PropertyException(String message) {
        super(message);
    }

    PropertyException(String message, Throwable cause) {
        super(message, cause);
    }

    /** Returns the result of {@code use}, and blames {@code property} if it rejects its argument. */
    static <T> T naming(String property, Supplier<T> use) {
        try {
            return use.get();
        } catch (IllegalArgumentException | StartException e) {
            throw new PropertyException(property + " is invalid: " + e.getMessage(), e);
        }
    }

    /** Replaces the builder options in a message of the library with the properties that set them. */
    static String withPropertyNames(String message) {
        String renamed = message;
        for (Renaming renaming : RENAMINGS) {
            renamed = renaming.option.matcher(renamed).replaceAll(renaming.property);
        }
        return renamed;
    }

    /**
     * Restates a failure of the node's start in terms of properties, so that the library remains the only place that
     * validates options. A failure that concerns no property is returned unchanged.
     */
    static StartException translate(StartException failure, ZabProperties properties) {
        String original = String.valueOf(failure.getMessage());
        String message = withPropertyNames(original);
        if (failure instanceof DataDirectoryException) {
            return new PropertyException("zab.data-dir cannot be used: " + message, failure);
        }
        if (original.contains(" cannot use TLS: ")) {
            return new PropertyException(Transports.keyProperty(properties.tls()) + " is invalid: " + message, failure);
        }
        if (original.contains(" cannot listen on ")) {
            String source = "The address comes from zab.peers, unless zab.transport.bind-host or"
                    + " zab.transport.bind-port overrides it";
            return new PropertyException(message + "\n" + source, failure);
        }
        return message.equals(original) ? failure : new PropertyException(message, failure);
    }
}
