package io.zab.zookeeper;

import static io.zab.zookeeper.internal.connection.ServerLog.LOG;

import io.zab.StartException;
import io.zab.zookeeper.internal.auth.Credentials;
import io.zab.zookeeper.internal.auth.Policy;
import io.zab.zookeeper.internal.auth.PrincipalNames;
import io.zab.zookeeper.internal.auth.Schemes;
import io.zab.zookeeper.internal.connection.Connection;
import io.zab.zookeeper.internal.connection.ServerSettings;
import io.zab.zookeeper.internal.migration.TreeFile;
import io.zab.zookeeper.internal.monitor.FourLetterWords;
import io.zab.zookeeper.internal.runtime.ClientPorts;
import io.zab.zookeeper.internal.runtime.KerberosService;
import io.zab.zookeeper.internal.runtime.ZkMount;
import io.zab.zookeeper.internal.session.Timing;
import io.zab.zookeeper.internal.wire.Id;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** Configures a {@link ZkServer}. A method throws {@link IllegalArgumentException} for an invalid value. */
public final class ZkServerBuilder {
    /** Whether a TLS client must present a certificate. Its subject becomes the client's {@code x509} identity. */
    public enum ClientAuth {
        NONE,
        WANT,
        NEED
    }

    private static final Duration SESSION_TIMEOUT_MIN = Duration.ofMillis(10);
    private static final Duration SESSION_TIMEOUT_MAX = Duration.ofMillis(Integer.MAX_VALUE);
    private static final long CLIENT_BYTES_MIN = 16 << 20;
    private static final int PAYLOAD_BYTES_MAX = 64 << 20;
    /** Any longer length could be the start of a TLS handshake or of a four-letter word. */
    private static final int REQUEST_BYTES_MAX = 256 << 20;
    /** The reply with a node's data is a little longer than the request that wrote it. */
    private static final int REPLY_EXTRA_BYTES = 1024;

    private static final int HEAP_PER_SESSION = 4096;
    private static final int SESSIONS_MAX = 1_000_000;
    private static final Pattern DIGEST = Pattern.compile("[^:]*:[A-Za-z0-9+/]{27}=");

    private final long heap = Runtime.getRuntime().maxMemory();
    private @Nullable InetSocketAddress plain;
    private ClientPorts.@Nullable Secure secure;
    private ClientPorts.@Nullable Secure plainTls;
    private Duration sessionTimeoutMin = Duration.ofSeconds(4);
    private Duration sessionTimeoutMax = Duration.ofSeconds(40);
    private Duration reapInterval = Duration.ofMinutes(1);
    private int connectionsPerAddressMax = 60;
    private int connectionsPerPortMax;
    // With the node's default memory budget of half the heap, these two still fit into it.
    private long treeBytesMax = heap / 3;
    private long clientBytesMax = Math.max(CLIENT_BYTES_MIN, heap / 8);
    private boolean clientBytesSet;
    private Set<String> words = Set.of("srvr");
    private @Nullable String superDigest;
    private Map<String, String> saslUsers = Map.of();
    private @Nullable KerberosService kerberos;
    private PrincipalNames kerberosNames = new PrincipalNames("DEFAULT", false, false);
    private List<Id> superUsers = List.of();
    private List<String> requiredSchemes = List.of();
    private boolean skipAcls;
    private boolean allowFailedSasl;
    private boolean audit;
    private @Nullable Path importFile;
    private boolean failOverWithinSessions;
    private int requestBytesMax = Integer.getInteger("jute.maxbuffer", 0);
    private Map<String, Object> reportedSettings = Map.of();

    ZkServerBuilder() {}

    /** Listens for clients without TLS. Port 0 chooses a free port, which {@link ZkServer#address} returns. */
    public ZkServerBuilder bind(String host, int port) {
        plain = address(host, port);
        plainTls = null;
        return this;
    }

    /** Replaces {@link #bind} with a port on which each client chooses whether to use TLS as with {@link #bindSecure}. */
    public ZkServerBuilder bindUnified(String host, int port, Supplier<SSLContext> context, ClientAuth clientAuth) {
        plain = address(host, port);
        plainTls = new ClientPorts.Secure(
                plain, Objects.requireNonNull(context, "context"), Objects.requireNonNull(clientAuth, "clientAuth"));
        return this;
    }

    /** Listens for clients with TLS, and requires a certificate from each. */
    public ZkServerBuilder bindSecure(String host, int port, Supplier<SSLContext> context) {
        return bindSecure(host, port, context, ClientAuth.NEED);
    }

    /**
     * Listens for clients with TLS.
     *
     * @param context is called for each connection and every few seconds, so it can return renewed certificates. It
     *     must not block
     */
    public ZkServerBuilder bindSecure(String host, int port, Supplier<SSLContext> context, ClientAuth clientAuth) {
        secure = new ClientPorts.Secure(
                address(host, port),
                Objects.requireNonNull(context, "context"),
                Objects.requireNonNull(clientAuth, "clientAuth"));
        return this;
    }

    private static InetSocketAddress address(String host, int port) {
        require(!host.isBlank(), "The host is blank. Use 127.0.0.1 for local clients, or 0.0.0.0 for all interfaces");
        require(port >= 0 && port <= 0xffff, "The port is " + port + ". It must be 0 to 65535");
        return new InetSocketAddress(host, port);
    }

    /** Sets the range to which a client's session timeout is clamped. The default is 4 to 40 seconds. */
    public ZkServerBuilder sessionTimeouts(Duration min, Duration max) {
        require(
                min.compareTo(SESSION_TIMEOUT_MIN) >= 0
                        && min.compareTo(max) <= 0
                        && max.compareTo(SESSION_TIMEOUT_MAX) <= 0,
                "The session timeouts are " + min + " to " + max + ". They must be ascending, from 10 ms to 24 days");
        sessionTimeoutMin = min;
        sessionTimeoutMax = max;
        return this;
    }

    /**
     * Replaces a silent leader after a third of the cluster's shortest open session, if the node's follower timeout is
     * longer. Without a leader, clients soon get no answer to their pings. The wait is at least 1 s and ten heartbeats.
     */
    public ZkServerBuilder failOverWithinSessions(boolean enabled) {
        failOverWithinSessions = enabled;
        return this;
    }

    /** Sets how often the leader deletes empty containers and expired TTL nodes. The default is one minute. */
    public ZkServerBuilder reapInterval(Duration interval) {
        require(
                interval.isPositive() && interval.compareTo(SESSION_TIMEOUT_MAX) <= 0,
                "The reap interval is " + interval + ". It must be positive, and at most 24 days");
        reapInterval = interval;
        return this;
    }

    /** Limits the connections to each client port of this node. The default is 0, which means no limit. */
    public ZkServerBuilder connectionsPerPortMax(int connections) {
        require(connections >= 0, "connectionsPerPortMax is " + connections + ". It must be at least 0");
        connectionsPerPortMax = connections;
        return this;
    }

    /** Limits the connections from one IP address to this node. The default is 60; 0 means no limit. */
    public ZkServerBuilder connectionsPerAddressMax(int connections) {
        require(connections >= 0, "connectionsPerAddressMax is " + connections + ". It must be at least 0");
        connectionsPerAddressMax = connections;
        return this;
    }

    /**
     * Limits the estimated heap of the tree. A write through this node that would exceed it gets {@code SystemError}.
     * Small writes that create ephemeral or container nodes may exceed it by 1/32, and empty parents by 1/64, so that
     * locks keep working. The default is a third of the heap. Every node holds the whole tree, so set it if the nodes'
     * heaps differ.
     */
    public ZkServerBuilder treeBytesMax(long bytes) {
        require(bytes > 0, "treeBytesMax is " + bytes + ". It must be positive");
        treeBytesMax = bytes;
        return this;
    }

    /**
     * Limits the memory of this node's connections: their requests, replies and watches. Near it, large requests and
     * replies wait, and new clients are refused. Above it, connections without a session are closed, and then the one
     * that holds the most. The default is an eighth of the heap, plus what the tree leaves free of its third. The
     * minimum is 16 MiB.
     */
    public ZkServerBuilder clientBytesMax(long bytes) {
        require(
                bytes >= CLIENT_BYTES_MIN,
                "clientBytesMax is " + bytes + " bytes. It must be at least " + (CLIENT_BYTES_MIN >> 20) + " MiB");
        clientBytesMax = bytes;
        clientBytesSet = true;
        return this;
    }

    /**
     * Limits the length of a request. A longer one closes its connection. The default is the system property
     * {@code jute.maxbuffer}, or 1,048,575. Half of {@link #clientBytesMax} limits it too. A write must also fit the
     * node's payload limit of at most 64 MiB, so pass {@link ZkServer#payloadBytes} to the builder of every voter.
     */
    public ZkServerBuilder requestBytesMax(int bytes) {
        require(bytes > 0, "requestBytesMax is " + bytes + ". It must be positive");
        requestBytesMax = bytes;
        return this;
    }

    /**
     * Adds strings and numbers to the output of {@code conf}, by their names in zoo.cfg. With the node's directory as
     * {@code dataDir}, {@code dirs} reports its size. With the string "false" as {@code standaloneEnabled}, a single
     * voter reports the mode "leader".
     */
    public ZkServerBuilder reportedSettings(Map<String, ?> settings) {
        reportedSettings = new TreeMap<>(Map.copyOf(settings));
        return this;
    }

    /** Returns the four-letter words that {@link #fourLetterWords} accepts. */
    public static List<String> supportedWords() {
        return FourLetterWords.SUPPORTED;
    }

    /** Sets the four-letter words that are answered besides {@code srvr}. {@code *} stands for all supported ones. */
    public ZkServerBuilder fourLetterWords(Collection<String> allowed) {
        Set<String> chosen = new HashSet<>(Set.of("srvr"));
        for (String word : allowed) {
            require(
                    word.equals("*") || supportedWords().contains(word),
                    "The four-letter word \"" + word + "\" is not supported. Use * or any of " + supportedWords());
            chosen.addAll(word.equals("*") ? supportedWords() : List.of(word));
        }
        words = Set.copyOf(chosen);
        return this;
    }

    /**
     * Sets the {@code digest} identity that passes every ACL.
     *
     * @param digest the user name, a colon, and the Base64 of the SHA-1 of {@code user:password}
     */
    public ZkServerBuilder superDigest(String digest) {
        require(
                DIGEST.matcher(digest).matches(),
                "The super digest is malformed. It must be the user name, a colon, and the Base64 of the SHA-1 of user:password");
        superDigest = digest;
        return this;
    }

    /** Enables SASL DIGEST-MD5 with these passwords by user name. See also {@link #requireLogin}. */
    public ZkServerBuilder saslUsers(Map<String, String> passwords) {
        passwords.forEach((user, password) -> require(
                !user.isEmpty() && !password.isEmpty(),
                "The SASL user \"" + user + "\" has an empty name or password. Set both"));
        saslUsers = Map.copyOf(passwords);
        return this;
    }

    /**
     * Enables SASL GSSAPI, which needs the JDK's module {@code jdk.security.jgss}. The server never contacts the KDC.
     *
     * @param principal this server's name, such as {@code zookeeper/zk1.example.com@EXAMPLE.COM}
     * @param keytab holds its keys, and is read again when it changes
     */
    public ZkServerBuilder kerberosKeytab(String principal, Path keytab) {
        kerberos = new KerberosService(principal, keytab);
        return this;
    }

    /**
     * Sets how a client's principal becomes its {@code sasl} identity. The first matching rule gives a short name, to
     * which the host and the realm are appended unless they are removed. Any other principal stays whole.
     *
     * @param rules ZooKeeper's {@code auth_to_local} rules. The default, {@code DEFAULT}, matches the default realm of
     *     {@code krb5.conf}
     */
    public ZkServerBuilder kerberosNames(String rules, boolean removeHost, boolean removeRealm) {
        kerberosNames = new PrincipalNames(rules, removeHost, removeRealm);
        return this;
    }

    /** Sets the logins that pass every ACL, each as {@code sasl:NAME} or {@code x509:SUBJECT}. */
    public ZkServerBuilder superUsers(Collection<String> logins) {
        logins.forEach(login -> require(
                login.matches("(sasl|x509):.+"),
                "The super user is \"" + login + "\". Write sasl:NAME or x509:SUBJECT"));
        superUsers = logins.stream()
                .map(login -> login.split(":", 2))
                .map(parts -> new Id(parts[0], parts[1]))
                .toList();
        return this;
    }

    /**
     * Closes a connection that sends a request before it has an identity of one of these schemes. The default is none.
     * Only {@code sasl} and {@code x509} keep strangers out: any client can have a {@code digest} or {@code ip} identity.
     */
    public ZkServerBuilder requireLogin(Collection<String> schemes) {
        schemes.forEach(scheme -> require(
                scheme.matches("sasl|x509|digest|ip"),
                "The scheme is \"" + scheme + "\". Use sasl, x509, digest or ip"));
        requiredSchemes = schemes.stream().distinct().toList();
        return this;
    }

    /** Lets a client go on without the identity after a failed SASL login, unless SASL is required. The default is false. */
    public ZkServerBuilder allowFailedSasl(boolean allow) {
        allowFailedSasl = allow;
        return this;
    }

    /** Makes every client of this node a super user. All nodes apply the writes of these clients. The default is false. */
    public ZkServerBuilder skipAcls(boolean skip) {
        skipAcls = skip;
        return this;
    }

    /**
     * Logs the writes of this node's clients to {@code io.zab.audit.zookeeper} in ZooKeeper's format: successes at INFO
     * and failures at ERROR. The default is false. A line is logged when this process applies the write, so there is none
     * if it stops first, catches up by a snapshot, or its log is 8 MiB behind. Control
     * characters are escaped, and the hashes in ACLs are masked.
     */
    public ZkServerBuilder auditLog(boolean enabled) {
        audit = enabled;
        return this;
    }

    /**
     * Fills an empty tree from a file of {@code zookeeper export}. This node admits no client until the import has
     * finished; {@link ZkServer#awaitReady} and the node's readiness check report a failure.
     * Give every node the same file, so that none serves the empty
     * tree. Once the cluster has imported a file, a start with that file imports nothing.
     */
    public ZkServerBuilder importTree(Path file) {
        importFile = Objects.requireNonNull(file, "file");
        return this;
    }

    /**
     * Creates the server. The node binds its ports when it starts.
     *
     * @throws StartException if the file to import is unreadable, corrupt or larger than the tree's limit
     */
    public ZkServer build() {
        require(
                !requiredSchemes.equals(List.of(Schemes.SASL)) || kerberos != null || !saslUsers.isEmpty(),
                "A SASL login is required, but no client could have one. Add SASL users or a Kerberos keytab");
        if (skipAcls) {
            LOG.warn("ACLs are skipped, so every ZooKeeper client of this node may read and change the whole tree");
        }
        if (treeBytesMax > heap - clientBytesMax) {
            LOG.warn(
                    "the ZooKeeper tree can take {} MiB and its clients {} MiB, but the heap is {} MiB."
                            + " Increase the heap (-Xmx) or lower these limits",
                    treeBytesMax >> 20,
                    clientBytesMax >> 20,
                    heap >> 20);
        }
        long sessionMin = sessionTimeoutMin.toNanos();
        long sessionMax = sessionTimeoutMax.toNanos();
        long reap = reapInterval.toNanos();
        int perAddress = connectionsPerAddressMax;
        long treeBytes = treeBytesMax;
        long clientBytes = clientBytesMax;
        long lent = clientBytesSet ? 0 : Math.min(treeBytesMax, heap / 3);
        int sessions = (int) Math.min(SESSIONS_MAX, heap / HEAP_PER_SESSION);
        Credentials credentials = new Credentials(
                superDigest,
                saslUsers,
                kerberos == null ? null : kerberos.mechanism(kerberosNames),
                new Policy(superUsers, requiredSchemes, skipAcls, allowFailedSasl, audit));
        Set<String> allowed = words;
        TreeFile tree = importFile == null ? null : verify(importFile);
        int requestBytes = usableRequestBytes();
        long largest = Math.max(requestBytes, tree == null ? 0 : tree.blockBytesMax());
        int payloadBytes = (int)
                Math.min(PAYLOAD_BYTES_MAX, ZkServer.PAYLOAD_BYTES + Math.max(0, largest - Connection.FRAME_BYTES_MAX));
        ZkMount server = new ZkMount(
                (peer, timeouts) -> new ServerSettings(
                        peer,
                        new Timing(
                                sessionMin,
                                sessionMax,
                                timeouts.heartbeat().toNanos(),
                                timeouts.followerTimeout().toNanos(),
                                reap),
                        perAddress,
                        treeBytes,
                        clientBytes,
                        lent,
                        sessions,
                        credentials,
                        allowed),
                new ClientPorts(plain, plainTls, secure, connectionsPerPortMax),
                requestBytes,
                failOverWithinSessions,
                reportedSettings,
                tree);
        return new ZkServer(
                server,
                payloadBytes,
                treeBytes,
                tree == null ? OptionalLong.empty() : OptionalLong.of(tree.sourceZxid()));
    }

    private int usableRequestBytes() {
        int wanted = requestBytesMax > 0 ? requestBytesMax : Connection.FRAME_BYTES_MAX;
        int usable = (int) Math.min(Math.min(wanted, REQUEST_BYTES_MAX), clientBytesMax / 2 - REPLY_EXTRA_BYTES);
        if (wanted > Math.min(usable, PAYLOAD_BYTES_MAX)) {
            LOG.warn(
                    "the ZooKeeper request limit (jute.maxbuffer) is {} bytes, but a write can have only about {}: {}",
                    wanted,
                    Math.min(usable, PAYLOAD_BYTES_MAX),
                    usable < PAYLOAD_BYTES_MAX
                            ? "increase the heap (-Xmx) for up to 64 MiB"
                            : "that is the largest log record");
        }
        return usable;
    }

    private TreeFile verify(Path file) {
        TreeFile verified;
        try {
            verified = TreeFile.verify(file);
        } catch (FileSystemException e) {
            throw new StartException(
                    "Cannot read " + file + " (" + e.getClass().getSimpleName()
                            + "). Check the path and its permissions",
                    e);
        } catch (IOException e) {
            throw new StartException(
                    "Cannot import " + file + ": " + e.getMessage() + ". Nothing was written. Export the tree again",
                    e);
        }
        if (verified.treeBytes() > treeBytesMax) {
            throw new StartException("Cannot import " + file + ": its tree needs " + verified.treeBytes()
                    + " bytes, and the limit is " + treeBytesMax + ". Raise the heap or treeBytesMax on all nodes");
        }
        return verified;
    }

    private static void require(boolean condition, String problem) {
        if (!condition) {
            throw new IllegalArgumentException(problem);
        }
    }
}
