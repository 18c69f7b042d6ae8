package io.zab.embedded.internal;

import static io.zab.embedded.internal.Launcher.NODE;
import static io.zab.embedded.internal.Launcher.SPRING;
import static io.zab.embedded.internal.Launcher.ZAB;
import static io.zab.embedded.internal.Launcher.ZOOKEEPER;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The table of settings: the property, the builder option, the flag, and the launchers if not all accept it. */
public enum Key {
    ENABLED("enabled", "", ""),
    STANDALONE("standalone", "", "--standalone", ZAB, SPRING, NODE),
    ID("id", "id", "--id", ZAB, SPRING, NODE),
    PEERS("peers", "peers", "--peers", ZAB, SPRING, NODE),
    OBSERVER("observer", "observer", "--observer", ZAB, SPRING, NODE),
    DYNAMIC_MEMBERSHIP("dynamic-membership", "dynamicMembership", "--dynamic", ZAB, SPRING, NODE),
    FOLLOW_PEERS("follow-peers", "followPeers", "--follow-peers", ZAB, SPRING, NODE),
    DATA_DIR("data-dir", "dataDir", "--data", ZAB, SPRING, NODE),
    CLUSTER("cluster", "cluster", "--name"),
    JOIN_ONLY("join-only", "joinOnly", "--join-only"),
    CLUSTER_ID("cluster-id", "clusterId", "--cluster-id"),
    BOOTSTRAP_WAIT("bootstrap-wait", "bootstrapWait", "--bootstrap-wait"),
    HOLD_UPGRADES("hold-upgrades", "holdUpgrades", "--hold-upgrades"),
    STARTUP_TIMEOUT("startup-timeout", "", "", ZAB, SPRING),
    SHUTDOWN_HOOK("shutdown-hook", "", "", ZAB),
    TASKS_ENABLED("tasks.enabled", "", "", SPRING),
    TASKS_REQUIRE_DECORATORS("tasks.require-decorators", "", "", SPRING),
    TASKS_ROLLBACK_AFTER_INTERRUPT("tasks.rollback-after-interrupt", "", "", SPRING),
    TASKS_WAIT_IN_CLOSE_EVENT("tasks.wait-in-close-event", "", "", SPRING),
    PRIORITY("priority", "priority", "--priority"),
    TRANSFER_ON_POOR_LINKS("transfer-on-poor-links", "transferOnPoorLinks", ""),
    WAIT_FOR_SLOW_NODES("wait-for-slow-nodes", "waitForSlowNodes", ""),
    PROPOSE_TIMEOUT("propose-timeout", "proposeTimeout", "--propose-timeout"),
    PAYLOAD_MAX("payload-max", "payloadBytesMax", "--payload-max"),
    MEMORY_BUDGET("memory-budget", "memoryBudget", "--memory-budget"),
    WAIT_FOR_ROOM("wait-for-room", "waitForRoom", "", ZAB, SPRING),
    REJECT_EARLY("reject-early", "rejectEarly", ""),
    PACING_WINDOW("pacing-window", "pacingWindow", ""),
    SEGMENT_SIZE("segment-size", "segmentBytes", ""),
    DISK_RESERVE("disk-reserve", "diskReserve", ""),
    HEARTBEAT("timeouts.heartbeat", "heartbeat", "--heartbeat"),
    FOLLOWER_TIMEOUT("timeouts.follower", "followerTimeout", "--follower-timeout"),
    LEADER_TIMEOUT("timeouts.leader", "leaderTimeout", "--leader-timeout"),
    OUTSTANDING_REQUESTS("outstanding-max.requests", "outstandingMax: requests", ""),
    OUTSTANDING_SIZE("outstanding-max.size", "outstandingMax: bytes", ""),
    SNAPSHOT_TRANSACTIONS("snapshot-every.transactions", "snapshotEvery: transactions", ""),
    SNAPSHOT_LOG_SIZE("snapshot-every.log-size", "snapshotEvery: logBytes", ""),
    CHECKPOINTS("checkpoints", "checkpoints", "", ZAB, SPRING),

    SERVERS("servers", "", "", ZAB, SPRING),
    TOKEN("token", "", "", ZAB, SPRING),
    TOKEN_FILE("token-file", "", "", ZAB, SPRING),

    BACKUP_DIR("backup.dir", "", "--backup-dir"),
    BACKUP_INTERVAL("backup.interval", "", "--backup-interval"),
    BACKUP_KEEP("backup.keep", "", "--backup-keep"),
    BACKUP_CONTINUOUS("backup.continuous", "", "--backup-continuous"),

    TLS_ENABLED("tls.enabled", "", ""),
    TLS_SHARED_KEY("tls.shared-key", "tls", "--shared-key"),
    TLS_BUNDLE("tls.bundle", "", "", SPRING),
    TLS_CERT("tls.cert", "", "--tls-cert"),
    TLS_KEY("tls.key", "", "--tls-key"),
    TLS_CA("tls.ca", "", "--tls-ca"),
    TLS_ALLOW_PLAINTEXT("tls.allow-plaintext", "allowPlaintext", "--allow-plaintext"),
    BIND_HOST("transport.bind-host", "bindHost", "--bind"),
    BIND_PORT("transport.bind-port", "bindPort", "--bind"),
    QUEUE_MAX("transport.queue-max", "queueBytesMax", ""),
    THREADS("transport.threads", "threads", ""),

    NAMESPACE("namespace", "", "", ZAB, SPRING),
    APPLICATION("application", "", "", ZAB, SPRING),
    FORMER_APPLICATION("former-application", "", "", ZAB, SPRING),
    HEAP_CAPACITY("recipes.heap-capacity", "heapCapacity", "", ZAB, SPRING, NODE),
    LEASE("recipes.lease", "lease", "--lease", ZAB, SPRING, NODE),
    RELEASE_ON_DISCONNECT("recipes.release-on-disconnect", "releaseOnDisconnect", "--fast-release", ZAB, SPRING, NODE),
    QUEUES("queues", "", "", SPRING),
    TEMPLATE_BUFFER_MAX("template.buffer-max", "", "", SPRING),
    RECIPE_NAMES("metrics.recipe-names", "", "", ZAB, SPRING, NODE),
    OWNERSHIP_LOG("ownership-log", "", "--ownership-log", NODE),

    HTTP_ADDRESS("http.address", "", "--http"),
    HTTP_CERT("http.cert", "", "--http-cert"),
    HTTP_KEY("http.key", "", "--http-key"),
    HTTP_TOKENS("http.tokens", "", "--http-tokens"),
    HTTP_ALLOW_PLAINTEXT_TOKENS("http.allow-plaintext-tokens", "", "--allow-plaintext-tokens"),
    HTTP_ALLOW_ANONYMOUS("http.allow-anonymous", "", "--allow-anonymous"),

    CLIENT_ADDRESS("client.address", "", "--client-port", NODE),
    CLIENT_CERT("client.cert", "", "--client-cert", NODE),
    CLIENT_KEY("client.key", "", "--client-key", NODE),
    CLIENT_TOKENS("client.tokens", "", "--client-tokens", NODE),
    CLIENT_PLAINTEXT("client.plaintext", "", "--client-plaintext", NODE),

    ZK_ENABLED("zookeeper.enabled", "", "", SPRING),
    ZK_BIND_HOST("zookeeper.bind-host", "bind", "", SPRING),
    ZK_BIND_PORT("zookeeper.bind-port", "bind", "", SPRING),
    ZK_TLS_BIND_PORT("zookeeper.tls.bind-port", "bindSecure", "", SPRING),
    ZK_TLS_BUNDLE("zookeeper.tls.bundle", "", "", SPRING),
    ZK_TLS_CLIENT_AUTH("zookeeper.tls.client-auth", "", "", SPRING),
    ZK_SESSION_TIMEOUT_MIN("zookeeper.session-timeout-min", "sessionTimeouts", "", SPRING),
    ZK_SESSION_TIMEOUT_MAX("zookeeper.session-timeout-max", "sessionTimeouts", "", SPRING),
    ZK_REAP_INTERVAL("zookeeper.reap-interval", "reapInterval", "", SPRING),
    ZK_CONNECTIONS_MAX("zookeeper.connections-per-address-max", "connectionsPerAddressMax", "", SPRING),
    ZK_TREE_MAX("zookeeper.tree-max", "treeBytesMax", "--tree-max", SPRING, ZOOKEEPER),
    ZK_REQUEST_MAX("zookeeper.request-max", "requestBytesMax", "", SPRING),
    ZK_CLIENT_MEMORY_MAX("zookeeper.client-memory-max", "clientBytesMax", "--client-memory-max", SPRING, ZOOKEEPER),
    ZK_WORDS("zookeeper.four-letter-words", "fourLetterWords", "", SPRING),
    ZK_SUPER_DIGEST("zookeeper.super-digest", "superDigest", "", SPRING),
    ZK_SASL_USERS("zookeeper.sasl-users", "saslUsers", "", SPRING),
    ZK_KERBEROS_PRINCIPAL("zookeeper.kerberos.principal", "kerberosKeytab", "", SPRING),
    ZK_KERBEROS_KEYTAB("zookeeper.kerberos.keytab", "kerberosKeytab", "", SPRING),
    ZK_KERBEROS_NAME_RULES("zookeeper.kerberos.name-rules", "kerberosNames", "", SPRING),
    ZK_SUPER_USERS("zookeeper.super-users", "superUsers", "", SPRING),
    ZK_REQUIRE_LOGIN("zookeeper.require-login", "requireLogin", "", SPRING),
    ZK_AUDIT_LOG("zookeeper.audit-log", "auditLog", "", SPRING),
    ZK_IMPORT_FILE("zookeeper.import-file", "importTree", "--import", SPRING, ZOOKEEPER);

    private final String property;
    private final String letters;
    private final String option;
    private final String flag;

    @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable.
    private final List<Launcher> launchers;

    Key(String suffix, String option, String flag, Launcher... only) {
        this.property = "zab." + suffix;
        this.letters = withoutSeparators(property);
        this.option = option;
        this.flag = flag;
        this.launchers = List.of(only.length == 0 ? Launcher.values() : only);
    }

    /** Finds a key in any spelling, such as {@code zab.dataDir}, {@code ZAB_DATA_DIR} or {@code ZAB_DATADIR}. */
    public static @Nullable Key named(String name) {
        String wanted = withoutSeparators(name);
        for (Key key : values()) {
            if (key.letters.equals(wanted)) {
                return key;
            }
        }
        return null;
    }

    /**
     * Suggests the keys whose flag or ending matches an unknown name, or else the nearest key, in that name's style.
     * The text is empty if no key is similar.
     */
    static String suggestion(String name, Launcher launcher) {
        String rest = withoutSeparators(name).substring("zab".length());
        List<Key> accepted = Stream.of(values())
                .filter(key -> !rest.isEmpty() && key.launchers.contains(launcher))
                .toList();
        List<Key> matching = accepted.stream()
                .filter(key -> key.letters.endsWith(rest)
                        || withoutSeparators(key.flag).equals(rest))
                .toList();
        Stream<Key> nearest = accepted.stream()
                .filter(key -> key.isNear(name) || key.typos(name) <= Math.min(3, (rest.length() + 1) / 3))
                .min(Comparator.comparingInt(key -> key.typos(name)))
                .stream();
        return question(matching.isEmpty() ? nearest : matching.stream(), name);
    }

    /** Like {@link #suggestion}, but falls back to the keys of the name's group. */
    static String suggestionInGroup(String name, Launcher launcher) {
        String suggestion = suggestion(name, launcher);
        return suggestion.isEmpty()
                ? question(groupOf(name).filter(key -> key.launchers.contains(launcher)), name)
                : suggestion;
    }

    private static String question(Stream<Key> keys, String name) {
        List<String> similar = keys.map(key -> name.startsWith("ZAB_")
                        ? key.property.toUpperCase(Locale.ROOT).replaceAll("[.-]", "_")
                        : key.property)
                .toList();
        return similar.isEmpty() ? "" : ". Did you mean " + String.join(" or ", similar) + "?";
    }

    /** Returns whether a name is a key or nearly one. Any other {@code ZAB_*} variable may be the application's own. */
    static boolean isNearAny(String name) {
        return Stream.of(values()).anyMatch(key -> key.isNear(name));
    }

    /** Returns whether a name is a key or a misspelling of one, and does not merely extend one. */
    static boolean isSpellingOfAny(String name) {
        return Stream.of(values()).anyMatch(key -> key.isSpelledAs(name) && !key.isFollowedByAWordIn(name));
    }

    /** Returns whether a name begins with the same word as a key, as {@code ZAB_BACKUP_PATH} and {@code ZAB_JOIN} do. */
    static boolean isInAnyGroup(String name) {
        return groupOf(name).findAny().isPresent();
    }

    private static Stream<Key> groupOf(String name) {
        String word = firstWord(name);
        return Stream.of(values()).filter(key -> firstWord(key.property).equals(word));
    }

    private static String firstWord(String name) {
        return name.toLowerCase(Locale.ROOT).replaceFirst("(?s)^zab[._]([^._-]*).*", "$1");
    }

    private boolean isNear(String name) {
        return isExtendedBy(name) || isSpelledAs(name);
    }

    /** After a key of one word, the addition must be a new word, unlike in {@code ZAB_IDLE}. */
    private boolean isExtendedBy(String name) {
        return property.matches("zab\\.\\w+")
                ? isFollowedByAWordIn(name)
                : withoutSeparators(name).startsWith(letters);
    }

    private boolean isFollowedByAWordIn(String name) {
        return name.toLowerCase(Locale.ROOT).replaceAll("[_-]", ".").startsWith(property.replace('-', '.') + ".");
    }

    /** Matches one typing error in five letters, and the flag if that only omits the group, as {@code ZAB_LEASE} does. */
    private boolean isSpelledAs(String name) {
        String rest = withoutSeparators(name).substring("zab".length());
        return typos(name) <= Math.min(3, (rest.length() + 1) / 5)
                || (!flag.isEmpty()
                        && withoutSeparators(flag).equals(rest)
                        && property.endsWith(flag.replace("--", ".")));
    }

    private int typos(String name) {
        return Typos.between(letters, withoutSeparators(name));
    }

    private static String withoutSeparators(String name) {
        return name.toLowerCase(Locale.ROOT).replaceAll("[._-]", "");
    }

    /** Returns the builder option as the library's messages name it, or an empty string. */
    public String option() {
        return option;
    }

    /** Returns the server's flag, or an empty string. */
    public String flag() {
        return flag;
    }

    public String flagOrProperty() {
        return flag.isEmpty() ? property : flag;
    }

    public List<Launcher> launchers() {
        return launchers;
    }

    /** Returns the property. */
    @Override
    public String toString() {
        return property;
    }
}
