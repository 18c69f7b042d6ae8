package io.zab.server.zookeeper;

import io.zab.PeerAddress;
import io.zab.server.program.CommandFailed;
import io.zab.server.program.ExitStatus;
import io.zab.server.program.Terminal;
import io.zab.server.zookeeper.Settings.Setting;
import io.zab.server.zookeeper.monitor.MonitorPorts;
import io.zab.transport.netty.NettyTransport;
import io.zab.zookeeper.ZkServer;
import io.zab.zookeeper.ZkServerBuilder;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The checked configuration of one ZooKeeper server: its zoo.cfg, the files that this names, and the system properties.
 * Reading it writes nothing, and throws {@link CommandFailed} for an invalid or unsupported setting.
 */
public final class ZooConfig {
    static final int PORT_MAX = 65_535;

    private static final int TICK_MILLIS = 3_000;
    private static final int SESSION_MILLIS_MIN = 10;

    final Path dataDir;
    final Path dataLogDir;
    final Ensemble ensemble;
    final QuorumSecurity links;
    final boolean unifiedPort;
    final @Nullable InetSocketAddress clientAddress;
    final @Nullable InetSocketAddress secureAddress;
    final @Nullable TlsStores tls;
    final Limits limits;
    final MonitorPorts monitorPorts;
    final Duration sessionMin;
    final Duration sessionMax;
    final Duration reapInterval;
    final int connectionsPerAddress;
    final int connectionsPerPort;
    final List<String> words;
    final ClientSecurity security;
    final List<String> warnings;

    /** Reads a zoo.cfg, and the {@code zookeeper.*} and JAAS properties in {@code system}. */
    public static ZooConfig read(Path file, Properties system) {
        List<String> warnings = new ArrayList<>();
        Properties keys = Settings.load("the configuration", file, warnings);
        return new ZooConfig(new Settings(keys, system), file.toAbsolutePath().resolveSibling(""), warnings);
    }

    /** Like {@link #read}, for the contents of a zoo.cfg. */
    public static ZooConfig of(Properties zooCfg, Properties system) {
        return new ZooConfig(new Settings(zooCfg, system), Path.of(""), new ArrayList<>());
    }

    private ZooConfig(Settings settings, Path configDir, List<String> warnings) {
        this.warnings = warnings;
        dataDir = DataFolders.choose(dataDirKey(settings), warnings);
        Setting log = settings.nonEmpty("dataLogDir");
        dataLogDir = log == null ? dataDir : DataFolders.choose(log, warnings);
        if (!dataLogDir.equals(dataDir)) {
            warnings.add("dataLogDir is only checked for ZooKeeper's data; zab keeps its log in " + nodeDir());
        }
        checkAutocreate(settings.get("datadir.autocreate"));
        ensemble = Ensemble.read(settings, dataDir, configDir, warnings);
        links = new QuorumSecurity(settings, ensemble, warnings);
        clientAddress = clientAddress(settings, ensemble.entry());
        secureAddress = secureAddress(settings, ensemble.entry());
        unifiedPort = settings.isOn("client.portUnification");
        tls = secureAddress == null && !unifiedPort
                ? null
                : TlsStores.forClients(unifiedPort ? "client.portUnification" : "secureClientPort", settings, warnings);
        if (tls == null && !settings.ignore(TlsStores.KEYS).isEmpty()) {
            warnings.add(
                    "secureClientPort is not set, so the ssl.* keys have no effect and clients connect without TLS");
        }

        long tick = settings.number("tickTime", 1, Integer.MAX_VALUE, TICK_MILLIS);
        limits = Limits.read(settings, tick);
        monitorPorts = MonitorSettings.read(settings, warnings);
        sessionMin = sessionTimeout(settings, "minSessionTimeout", 2 * tick);
        sessionMax = sessionTimeout(settings, "maxSessionTimeout", 20 * tick);
        if (sessionMin.compareTo(sessionMax) > 0) {
            throw invalid("minSessionTimeout is " + sessionMin.toMillis() + ", but maxSessionTimeout is only "
                    + sessionMax.toMillis() + ". Change one of them; they default to 2 and 20 times tickTime");
        }
        reapInterval =
                Duration.ofMillis(settings.number("znode.container.checkIntervalMs", 1, Integer.MAX_VALUE, 60_000));
        connectionsPerAddress = Limits.connectionsPerAddress(settings.get("maxClientCnxns"), warnings);
        connectionsPerPort = Limits.connectionsPerPort(settings.nonEmpty("maxCnxns"));
        words = words(settings.nonEmpty("4lw.commands.whitelist"), warnings);
        security = new ClientSecurity(settings, warnings);

        // Logback reads these.
        var _ = settings.matching("log\\.(dir|file)");
        Path logback = configDir.resolve("logback.xml");
        if (security.audit && Files.exists(logback) && System.getProperty("logback.configurationFile") == null) {
            warnings.add("the audit log ignores " + logback
                    + ". Name it in -Dlogback.configurationFile, or put it into ZOOCFGDIR of zkServer.sh");
        }
        List<String> ignored = UnusedSettings.check(settings, warnings);
        if (!ignored.isEmpty()) {
            warnings.add("ignoring settings that have no effect in zab: " + String.join(", ", ignored));
        }
        if (clientAddress == null && secureAddress == null) {
            throw invalid("clientPort is not set. Add a line such as clientPort=2181, or set secureClientPort");
        }
    }

    static Setting dataDirKey(Settings settings) {
        Setting data = settings.get("dataDir");
        if (data == null) {
            throw invalid("dataDir is not set. Add a line such as dataDir=/var/lib/zookeeper");
        }
        return data;
    }

    /** The key guards against a wrong path or a volume that is not mounted, so an empty dataDir is not enough. */
    private void checkAutocreate(@Nullable Setting autocreate) {
        if (autocreate != null
                && !Boolean.parseBoolean(autocreate.value())
                && !Files.isDirectory(nodeDir())
                && !Files.isDirectory(dataDir.resolve("version-2"))) {
            throw autocreate.invalid(
                    dataDir + " has neither the folder zab nor version-2. Check dataDir, or create " + nodeDir());
        }
    }

    private static @Nullable InetSocketAddress address(Settings settings, String portKey) {
        Setting port = settings.nonEmpty(portKey);
        Setting host = settings.nonEmpty(portKey + "Address");
        if (port == null && host != null) {
            throw host.invalid("it needs " + portKey + ". Set both, or neither");
        }
        return port == null ? null : InetSocketAddress.createUnresolved(host(host), (int) port.number(0, PORT_MAX));
    }

    static String host(@Nullable Setting setting) {
        if (setting == null) {
            return ServerLine.ALL_INTERFACES;
        }
        String host = ServerLine.withoutBrackets(setting.value());
        if (!host.matches("[\\p{L}\\p{N}_.-]+|[\\p{XDigit}.]*:[\\p{XDigit}.]*:[\\p{XDigit}:.]*(%[\\w.-]+)?")) {
            throw setting.invalid("use a host name or an IP address, without a port");
        }
        return host;
    }

    static @Nullable InetSocketAddress clientAddress(Settings settings, @Nullable ServerLine entry) {
        return address(settings, "clientPort", entry == null ? null : entry.client());
    }

    static @Nullable InetSocketAddress secureAddress(Settings settings, @Nullable ServerLine entry) {
        return address(settings, "secureClientPort", entry == null ? null : entry.secureClient());
    }

    /** Merges a port's keys with its address in {@code server.N}. A specific host wins over all interfaces. */
    private static @Nullable InetSocketAddress address(
            Settings settings, String portKey, @Nullable InetSocketAddress listed) {
        if (listed == null) {
            return address(settings, portKey);
        }
        Setting port = settings.nonEmpty(portKey);
        if (port != null && port.number(0, PORT_MAX) != listed.getPort()) {
            throw port.invalid(
                    "this server's server.N has the client port " + listed.getPort() + ". Remove one of them");
        }
        Setting hostKey = settings.nonEmpty(portKey + "Address");
        String host = host(hostKey);
        if (hostKey == null || ServerLine.isWildcard(host)) {
            return listed;
        }
        if (!ServerLine.isWildcard(listed.getHostString())
                && !new InetSocketAddress(host, 0).equals(new InetSocketAddress(listed.getHostString(), 0))) {
            throw hostKey.invalid(
                    "this server's server.N has the client host " + listed.getHostString() + ". Remove one of them");
        }
        return InetSocketAddress.createUnresolved(host, listed.getPort());
    }

    private static Duration sessionTimeout(Settings settings, String key, long absent) {
        long millis = settings.number(key, -1, Integer.MAX_VALUE, -1);
        return Duration.ofMillis(
                Math.min(Integer.MAX_VALUE, Math.max(SESSION_MILLIS_MIN, millis == -1 ? absent : millis)));
    }

    private static List<String> words(@Nullable Setting whitelist, List<String> warnings) {
        if (whitelist == null) {
            return List.of();
        }
        Map<Boolean, List<String>> bySupport = List.of(whitelist.value().split("[,\\s]+", -1)).stream()
                .filter(word -> !word.isEmpty())
                .collect(Collectors.partitioningBy(word ->
                        word.equals("*") || ZkServerBuilder.supportedWords().contains(word)));
        List<String> skipped = bySupport.getOrDefault(false, List.of());
        if (!skipped.isEmpty()) {
            warnings.add("skipping words of " + whitelist.name() + " that zab lacks: "
                    + Terminal.escape(String.join(", ", skipped)));
        }
        return bySupport.getOrDefault(true, List.of());
    }

    /** Returns zab's id for this server. */
    public int nodeId() {
        return ensemble.nodeId();
    }

    /** Returns a transport builder that listens for peers where the configuration says. */
    public NettyTransport.Builder transport() {
        String host = ensemble.bindHost();
        NettyTransport.Builder transport = links.withListedCallers(NettyTransport.builder());
        return host == null ? transport : transport.bindHost(host);
    }

    /** Returns the HTTP ports for monitors that the configuration asks for. */
    public MonitorPorts monitorPorts() {
        return monitorPorts;
    }

    /** Gives the transport the stores of {@code ssl.quorum.*}, if the configuration asks for them, and returns it. */
    public NettyTransport.Builder withQuorumTls(NettyTransport.Builder transport) {
        links.applyTo(transport);
        return transport;
    }

    public boolean isStandalone() {
        return ensemble.standalone();
    }

    /** Returns the addresses of the voters, or none for a standalone server. */
    public List<PeerAddress> peers() {
        return ensemble.standalone() ? List.of() : ensemble.voters();
    }

    /** Returns whether the node has peers, and no key of zoo.cfg decides about TLS. Call {@link #withQuorumTls} first. */
    public boolean isPlaintextByDefault() {
        return !ensemble.standalone() && !links.isChosen();
    }

    /** Returns the host at which this node listens for peers, and those of all servers. */
    public List<String> peerHosts() {
        return Stream.concat(
                        Stream.ofNullable(ensemble.bindHost()),
                        links.servers().stream().map(PeerAddress::host))
                .toList();
    }

    /** Returns the node's data directory. */
    public Path nodeDir() {
        return dataDir.resolve("zab");
    }

    /** Returns a builder with the ports, limits and users of the configuration. */
    public ZkServerBuilder server() {
        ZkServerBuilder server = ZkServer.builder()
                .sessionTimeouts(sessionMin, sessionMax)
                .reapInterval(reapInterval)
                .failOverWithinSessions(true)
                .requestBytesMax(limits.requestBytes())
                .treeBytesMax(limits.treeBytesMax(Runtime.getRuntime().maxMemory(), 0, 0))
                .reportedSettings(limits.reported(nodeDir(), ensemble.standalone()))
                .connectionsPerAddressMax(connectionsPerAddress)
                .connectionsPerPortMax(connectionsPerPort)
                .fourLetterWords(words);
        if (clientAddress != null && unifiedPort && tls != null) {
            server.bindUnified(clientAddress.getHostString(), clientAddress.getPort(), tls, tls.clientAuth());
        } else if (clientAddress != null) {
            server.bind(clientAddress.getHostString(), clientAddress.getPort());
        }
        if (secureAddress != null && tls != null) {
            server.bindSecure(secureAddress.getHostString(), secureAddress.getPort(), tls, tls.clientAuth());
        }
        security.applyTo(server);
        return server;
    }

    static void apply(String key, Runnable setter) {
        try {
            setter.run();
        } catch (IllegalArgumentException e) {
            throw invalid(key + ": " + e.getMessage());
        }
    }

    static CommandFailed invalid(String message) {
        return new CommandFailed(ExitStatus.MISUSED, message);
    }
}
