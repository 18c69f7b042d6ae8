package io.zab.spring.internal.test;

import static java.util.Map.entry;

import java.util.Map;

/** The properties that cut a node off from production, for a test or a training run. */
public final class IsolatedNode {
    /** A standalone node ignores some of these, but production often sets them from variables that a test lacks. */
    public static final Map<String, Object> STANDALONE = Map.ofEntries(
            entry("zab.standalone", "true"),
            entry("zab.id", "1"),
            entry("zab.peers", ""),
            entry("zab.servers", ""),
            entry("zab.token", ""),
            entry("zab.token-file", ""),
            entry("zab.observer", "false"),
            entry("zab.dynamic-membership", "false"),
            entry("zab.follow-peers", "false"),
            entry("zab.join-only", "false"),
            entry("zab.cluster", "test"),
            entry("zab.cluster-id", ""),
            entry("zab.priority", "0"),
            entry("zab.backup.dir", ""),
            entry("zab.http.address", ""),
            entry("zab.tls.enabled", "false"),
            entry("zab.transport.bind-port", "0"));

    /** For a node that serves ZooKeeper clients. */
    public static final Map<String, Object> FREE_CLIENT_PORT = Map.of(
            "zab.zookeeper.bind-host", "127.0.0.1",
            "zab.zookeeper.bind-port", "0",
            "zab.zookeeper.tls.bind-port", "-1",
            "zab.zookeeper.import-file", "");

    private IsolatedNode() {}
}
