package io.zab.embedded;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The {@code zab.*} keys, which are those of the Spring Boot starter. */
enum Key {
    ENABLED("enabled"),
    STANDALONE("standalone"),
    ID("id"),
    PEERS("peers"),
    OBSERVER("observer"),
    DYNAMIC_MEMBERSHIP("dynamic-membership"),
    DATA_DIR("data-dir"),
    CLUSTER("cluster"),
    JOIN_ONLY("join-only"),
    CLUSTER_ID("cluster-id"),
    BOOTSTRAP_WAIT("bootstrap-wait"),
    STARTUP_TIMEOUT("startup-timeout"),
    PRIORITY("priority"),
    PROPOSE_TIMEOUT("propose-timeout"),
    PAYLOAD_MAX("payload-max"),
    MEMORY_BUDGET("memory-budget"),
    WAIT_FOR_ROOM("wait-for-room"),
    SEGMENT_SIZE("segment-size"),
    DISK_RESERVE("disk-reserve"),
    TLS_ENABLED("tls.enabled"),
    TLS_BUNDLE("tls.bundle"),
    TLS_SHARED_KEY("tls.shared-key"),
    TLS_ALLOW_PLAINTEXT("tls.allow-plaintext"),
    BIND_HOST("transport.bind-host"),
    BIND_PORT("transport.bind-port"),
    QUEUE_MAX("transport.queue-max"),
    THREADS("transport.threads"),
    HEARTBEAT("timeouts.heartbeat"),
    FOLLOWER_TIMEOUT("timeouts.follower"),
    LEADER_TIMEOUT("timeouts.leader"),
    OUTSTANDING_REQUESTS("outstanding-max.requests"),
    OUTSTANDING_SIZE("outstanding-max.size"),
    SNAPSHOT_TRANSACTIONS("snapshot-every.transactions"),
    SNAPSHOT_LOG_SIZE("snapshot-every.log-size"),
    LEASE("recipes.lease"),
    RELEASE_ON_DISCONNECT("recipes.release-on-disconnect"),
    RECIPE_NAMES("metrics.recipe-names");

    private final String property;

    Key(String suffix) {
        this.property = "zab." + suffix;
    }

    /** Finds a key in any spelling, such as {@code zab.dataDir}, {@code ZAB_DATA_DIR} or {@code ZAB_DATADIR}. */
    static @Nullable Key named(String name) {
        String wanted = withoutSeparators(name);
        for (Key key : values()) {
            if (withoutSeparators(key.property).equals(wanted)) {
                return key;
            }
        }
        return null;
    }

    private static String withoutSeparators(String name) {
        return name.toLowerCase(Locale.ROOT).replaceAll("[._-]", "");
    }

    @Override
    public String toString() {
        return property;
    }
}
