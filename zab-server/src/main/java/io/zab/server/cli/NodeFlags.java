package io.zab.server.cli;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/** Declares the flags that every kind of node has. {@link SettingSources} reads them by name. */
final class NodeFlags {
    @CommandLine.Option(
            names = "--join-only",
            description =
                    "Never create a cluster: without data, wait for an existing one. Set it after the cluster's first start.")
    boolean joinOnly;

    @CommandLine.Option(
            names = "--hold-upgrades",
            description =
                    "Keep a rollout reversible until finish-upgrade is run. By default, only a cluster that has had"
                            + " observers does so. --hold-upgrades=false never does.")
    boolean holdUpgrades;

    @CommandLine.Option(
            names = "--cluster-id",
            paramLabel = "UUID",
            description = "Join only the cluster with this id, which the status command prints. Implies --join-only.")
    @Nullable
    String clusterId;

    @CommandLine.Option(
            names = "--bootstrap-wait",
            paramLabel = "MS",
            description = "How long a node that allows voter changes and has no data waits for an existing cluster to"
                    + " connect before creating one. Default: 2500")
    @Nullable
    Long bootstrapWaitMillis;

    @CommandLine.Option(
            names = "--bind",
            paramLabel = "HOST[:PORT]",
            description =
                    "Listen for peers at this address, such as 0.0.0.0. Default: this node's entry among the voters")
    @Nullable
    String bind;

    @CommandLine.Option(
            names = "--shared-key",
            paramLabel = "FILE",
            description = "Secure the links between nodes with TLS, using a file from keygen that all nodes share.")
    @Nullable
    Path sharedKey;

    @CommandLine.Option(
            names = "--tls-cert",
            paramLabel = "FILE",
            description = "Secure the links with this node's own certificate chain (PEM) instead."
                    + " The certificate must have the URI name zab://NAME/ID.")
    @Nullable
    Path certificate;

    @CommandLine.Option(names = "--tls-key", paramLabel = "FILE", description = "The private key of --tls-cert.")
    @Nullable
    Path key;

    @CommandLine.Option(
            names = "--tls-ca",
            paramLabel = "FILE",
            description = "The certificates of the authorities that issue the nodes' certificates.")
    @Nullable
    Path authorities;

    @CommandLine.Option(
            names = "--allow-plaintext",
            description = "Also accept plaintext links, while a running cluster migrates to TLS."
                    + " The cluster is not protected until every node runs without this option.")
    boolean allowPlaintext;

    @CommandLine.Option(
            names = "--priority",
            paramLabel = "N",
            description = "Election priority. Among equally up-to-date nodes, the highest wins. Default: 0")
    @Nullable
    String priority;

    @CommandLine.Option(
            names = "--backup-dir",
            paramLabel = "DIR",
            description = "Write scheduled backups to this directory.")
    @Nullable
    String backupDir;

    @CommandLine.Option(
            names = "--backup-interval",
            paramLabel = "TIME",
            description = "The time between backups. Default: 24h")
    @Nullable
    String backupInterval;

    @CommandLine.Option(
            names = "--backup-keep",
            paramLabel = "N",
            description = "The number of backups to keep. Default: 7")
    @Nullable
    String backupKeep;

    @CommandLine.Option(
            names = "--backup-continuous",
            description = "Also copy the committed log to the backup directory, about once a second.")
    boolean backupContinuous;

    @CommandLine.Option(
            names = "--heartbeat",
            paramLabel = "TIME",
            description = "The interval between the leader's heartbeats. Default: 100ms")
    @Nullable
    String heartbeat;

    @CommandLine.Option(
            names = "--follower-timeout",
            paramLabel = "TIME",
            description = "Silence of the leader after which a follower starts an election. Default: 1s")
    @Nullable
    String followerTimeout;

    @CommandLine.Option(
            names = "--leader-timeout",
            paramLabel = "TIME",
            description = "Silence of the quorum after which the leader steps down. Default: 900ms")
    @Nullable
    String leaderTimeout;

    @CommandLine.Option(
            names = "--propose-timeout",
            paramLabel = "TIME",
            description = "The deadline of writes and reads that have none of their own. Default: 10s")
    @Nullable
    String proposeTimeout;

    @CommandLine.Option(
            names = "--memory-budget",
            paramLabel = "SIZE",
            description = "The most heap for requests and log records, such as 256MB.")
    @Nullable
    String memoryBudget;

    @CommandLine.Option(
            names = "--payload-max",
            paramLabel = "SIZE",
            description =
                    "The largest write, such as 4MB. The cluster's limit rises once every voter sets a higher one.")
    @Nullable
    String payloadMax;
}
