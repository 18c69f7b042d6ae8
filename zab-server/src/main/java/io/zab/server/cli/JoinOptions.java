package io.zab.server.cli;

import io.zab.ZabNodeBuilder;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/** The options that decide whether a node without data may create a cluster. */
final class JoinOptions {
    @CommandLine.Option(
            names = "--join-only",
            description =
                    "Never create a cluster: without data, wait for an existing one. Set it after the cluster's first start.")
    private boolean joinOnly;

    @CommandLine.Option(
            names = "--cluster-id",
            paramLabel = "UUID",
            description = "Join only the cluster with this id, which the status command prints. Implies --join-only.")
    private @Nullable String clusterId;

    @CommandLine.Option(
            names = "--bootstrap-wait",
            paramLabel = "MS",
            description = "How long a node that allows voter changes and has no data waits for an existing cluster to"
                    + " connect before creating one. Default: 2500")
    private @Nullable Long bootstrapWaitMillis;

    ZabNodeBuilder applyTo(ZabNodeBuilder builder) {
        if (joinOnly) {
            builder.joinOnly();
        }
        if (clusterId != null) {
            builder.clusterId(clusterId);
        }
        if (bootstrapWaitMillis != null) {
            builder.bootstrapWait(Duration.ofMillis(bootstrapWaitMillis));
        }
        return builder;
    }
}
