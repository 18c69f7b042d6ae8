package io.zab;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Enforces the rule on virtual threads in docs/internals/architecture.md. Each class that uses a lock other than through {@code
 * Pinned} is listed with the reason why no thread that renews, elects or applies can wait there for a virtual thread.
 */
class LockInventoryTest {
    private static final List<String> NODE_MODULES =
            List.of("core", "recipes", "sqlite", "transport-netty", "zookeeper");
    private static final List<String> HOST_MODULES = List.of("embedded", "micrometer", "spring-boot-starter");

    private static final Pattern COMMENT_OR_IMPORT = Pattern.compile("(?m)^\\s*(/?\\*|//|import ).*$");
    private static final Pattern LOCK =
            Pattern.compile("\\bsynchronized\\b|Collections\\.synchronized|new (Reentrant\\w*|Stamped)Lock"
                    + "|(new|extends) \\w*(BlockingQueue|BlockingDeque|ThreadPoolExecutor|CopyOnWrite)|Executors\\.new"
                    + "|new ConcurrentHashMap|ConcurrentHashMap\\.newKeySet");

    private record Safe(String reason, String classes) {}

    private static final List<Safe> LOCKS = List.of(
            new Safe(
                    "An application's thread is pinned while it takes the lock, and zab's own threads take it directly",
                    """
                    core/Pinned core/LogQueue core/PeerErrors core/UpgradeRequests core/UsedInstances core/OpenReads core/OpenViews core/Queries
                    recipes/RecipeProcess recipes/CallbackPool recipes/CallbackQueue recipes/HandlerPool
                    sqlite/QueryAdmission sqlite/WriteAheadLog zookeeper/Inbox zookeeper/Metrics
                    """),
            new Safe("The map is written only under the recipes' monitor, and reading it takes no lock", """
                    recipes/Mirror recipes/Registrations recipes/ShadowedNames
                    """),
            new Safe(
                    "Only zab's platform threads take the lock of a running node, and other threads at most read without it",
                    """
                    core/ActiveMounts core/BackupViews core/BufferedOutput core/CodecWatch core/Digester core/Exports
                    core/FailureChecks core/FileDisk core/FileRemover core/HeldAnswers core/Housekeeping core/LowDiskLimit
                    core/MessageInputs core/MountEvents core/NoteLinks core/PayloadLimitWatch core/Permits core/PostponedDeletions
                    core/ReplicaChecks core/ReplicaControl core/RoundRunner core/Snapshots core/SpaceReclaimer core/StageExecutor
                    core/MountLayouts core/StateTransfer core/StatusBoard core/ViewPipe core/InMemoryDisk
                    recipes/Candidates recipes/HeapMonitor recipes/RecipeMount recipes/RecipeNode recipes/ServerLink
                    sqlite/OpenFiles sqlite/PageFlusher sqlite/SteppedCopy
                    transport-netty/AddressBook transport-netty/EndpointTls transport-netty/FramePort transport-netty/HandshakeWorker
                    transport-netty/Handshakes transport-netty/NameLookup transport-netty/NettyEndpoint
                    zookeeper/CertificateWatch zookeeper/NodeHost zookeeper/OpenSnapshots zookeeper/Ports
                    """),
            new Safe("No thread that renews, elects or applies takes the lock", """
                    core/NodeMetrics core/WaitQueue
                    recipes/LargestUser recipes/LocalWorker recipes/ThreadOwnedLock sqlite/SourceConnection zookeeper/ServerLoop
                    embedded/EarlierBackups embedded/ManagedNode embedded/ShutdownHook embedded/Zab
                    micrometer/AlertSeries micrometer/BackupMetrics micrometer/ConsumerMetrics micrometer/PeerMeters micrometer/RecipeMetrics
                    micrometer/TemplateMetrics micrometer/TlsMetrics micrometer/ZabMetrics micrometer/ZkMetrics
                    spring-boot-starter/BundleContext spring-boot-starter/LateBeanCheck spring-boot-starter/MethodLifecycle
                    spring-boot-starter/MethodMetrics spring-boot-starter/NodeEventPublisher spring-boot-starter/OptionalDecorator
                    spring-boot-starter/SendBuffer
                    """),
            new Safe(
                    "At most one other thread competes, and does not park while it holds the lock, so no waiter is left behind it",
                    """
                    core/LinkingFuture core/PendingQuery sqlite/GuardedConnection sqlite/Reader
                    """),
            new Safe(
                    "Only one function of a record and the threads that it forks take the lock",
                    "core/Batch core/Draft core/RunLimits core/ConditionReads"),
            new Safe("The object belongs to one thread", """
                    core/StreamedValue spring-boot-starter/JsonCodec zookeeper/MalformedException
                    """),
            new Safe("zab's threads take it only at a node's start or end, or it serves a tool without a node", """
                    core/Deadlines core/DirectoryLock core/NodeDatabase core/ReleaseJar core/OnlineBackups core/Salvage core/ScratchDisk core/TemporaryFolder
                    transport-netty/EventLoops transport-netty/NettyTransport transport-netty/PortBinder transport-netty/SharedPort
                    transport-netty/SharedPorts
                    """),
            new Safe("It simulates a cluster in a test", """
                    core/InMemoryNetwork core/MemorySwitch core/MemoryTransport core/Timeline embedded/TestServer zookeeper/ZkTestServer
                    """));

    private static final List<Safe> DIRECT_LOGGERS = List.of(
            new Safe(
                    "It logs through the queue, or for it",
                    "core/RelayedLogger core/LogQueue core/RuntimeMark zookeeper/AuditLog"),
            new Safe("It logs before a node runs, or in a tool without one", """
                    core/BackupRestore core/OfflineReplay core/PeerList core/Recovery core/SourceCheck core/ZabNodeBuilder
                    sqlite/DriverVersion sqlite/ExistingFile sqlite/NativeLibrary transport-netty/Libraries
                    """),
            new Safe("It logs on a thread that writes a snapshot", "core/StreamedValue"));

    @Test
    void everyLockHasAReasonWhyItIsSafe() throws IOException {
        List<String> modules =
                Stream.concat(NODE_MODULES.stream(), HOST_MODULES.stream()).toList();

        assertThat(classesWith(LOCK, modules))
                .as(
                        "Take a lock that both an application's thread and a node's can reach through Pinned. Otherwise list it here")
                .containsExactlyInAnyOrderElementsOf(classesOf(LOCKS));
    }

    @Test
    void codeOfARunningNodeLogsThroughTheQueue() throws IOException {
        assertThat(classesWith(Pattern.compile("LoggerFactory\\.getLogger"), NODE_MODULES))
                .as("Use RelayedLogger.of, unless no thread that renews, elects or applies logs there")
                .containsExactlyInAnyOrderElementsOf(classesOf(DIRECT_LOGGERS));
    }

    @Test
    void onlyZabsOwnThreadsTakeTheRecipesMonitorDirectly() throws IOException {
        assertThat(classesWith(Pattern.compile("synchronized \\([\\w.]*process"), List.of("recipes")))
                .as("Use RecipeProcess.callLocked in code that an application's thread can reach")
                .containsExactlyInAnyOrder(
                        "recipes/Candidates",
                        "recipes/HeapMonitor",
                        "recipes/RecipeMount",
                        "recipes/RecipeNode",
                        "recipes/ServerLink");
    }

    private static List<String> classesOf(List<Safe> groups) {
        return groups.stream()
                .flatMap(group -> Stream.of(group.classes().strip().split("\\s+")))
                .toList();
    }

    private static Set<String> classesWith(Pattern code, List<String> modules) throws IOException {
        Set<String> found = new TreeSet<>();
        for (String module : modules) {
            try (Stream<Path> tree = Files.walk(Path.of("..", "zab-" + module, "src", "main", "java"))) {
                for (Path file : tree.filter(Files::isRegularFile).toList()) {
                    if (code.matcher(COMMENT_OR_IMPORT
                                    .matcher(Files.readString(file))
                                    .replaceAll(""))
                            .find()) {
                        found.add(module + "/" + file.getFileName().toString().replace(".java", ""));
                    }
                }
            }
        }
        return found;
    }
}
