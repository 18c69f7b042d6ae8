package io.zab.server.cli;

import io.zab.ZabNodeBuilder;
import io.zab.server.program.Command;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/** The options that define a node's place in the cluster. */
final class MembershipOptions {
    @CommandLine.Option(
            names = "--id",
            paramLabel = "N",
            description = "This node's id. Required, and must be listed in --cluster, except with --observer.")
    private @Nullable Integer id;

    @CommandLine.Option(
            names = "--cluster",
            required = true,
            paramLabel = "ID=HOST:PORT,...",
            description = "The id and peer address of every voter. A new cluster needs the same list on all nodes.")
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private String cluster;

    @CommandLine.Option(
            names = "--dynamic",
            description = "Allow observers, and voter changes with the members command. Every voter needs this option.")
    private boolean dynamic;

    @CommandLine.Option(
            names = "--observer",
            description = "Serve all requests without voting. The node chooses its own id and opens no peer port."
                    + " The voters must run with --dynamic.")
    private boolean observer;

    @CommandLine.Option(
            names = "--join-only",
            description =
                    "Never create a cluster: with an empty --data, wait for an existing one. Set it after the cluster's first start.")
    private boolean joinOnly;

    @CommandLine.Option(
            names = "--cluster-id",
            paramLabel = "UUID",
            description = "Join only the cluster with this id, which the status command prints. Implies --join-only.")
    private @Nullable String clusterId;

    @CommandLine.Option(
            names = "--bootstrap-wait",
            paramLabel = "MS",
            description =
                    "With --dynamic and an empty --data, how long to wait for an existing cluster to connect before creating one. Default: 2500")
    private @Nullable Long bootstrapWaitMillis;

    /** Reports a usage error of {@code command} if the options are incomplete. */
    void check(Command command) {
        if (id == null && !observer) {
            throw command.misused(
                    "--id is missing; give one of the ids in --cluster, or use --observer for a node that does not vote");
        }
    }

    /** Returns the id, or null if the node chooses one. */
    @Nullable
    Integer id() {
        return id;
    }

    /** Returns whether the node runs at feature level 2. */
    boolean isDynamic() {
        return dynamic || observer;
    }

    ZabNodeBuilder applyTo(ZabNodeBuilder builder) {
        if (id != null) {
            builder.id(id);
        }
        if (dynamic) {
            builder.dynamicMembership();
        }
        if (observer) {
            builder.observer();
        }
        if (joinOnly) {
            builder.joinOnly();
        }
        if (clusterId != null) {
            builder.clusterId(clusterId);
        }
        if (bootstrapWaitMillis != null) {
            builder.bootstrapWait(Duration.ofMillis(bootstrapWaitMillis));
        }
        return builder.peers(cluster);
    }
}
