package io.zab;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.fields;
import static io.zab.ArchitectureRules.dependOnlyOn;
import static io.zab.ArchitectureRules.exposeOnly;
import static io.zab.ArchitectureRules.haveNoDependency;
import static io.zab.ArchitectureRules.isPureJdkType;
import static io.zab.ArchitectureRules.makeNoCallThat;
import static io.zab.ArchitectureRules.readsClock;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.lang.ArchCondition;
import java.io.IOException;
import java.io.InputStream;
import java.lang.module.ModuleDescriptor;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/**
 * Enforces the package dependencies in docs/internals/architecture.md on this module's compiled main classes. A rule
 * that matches no class fails, so renaming a package cannot silently disable it.
 */
class ArchitectureTest {
    private static final Path CLASSES = Path.of("target", "classes");
    private static final JavaClasses PRODUCTION = new ClassFileImporter().importPath(CLASSES);

    private static final String API = "io.zab";
    private static final String CODEC = "io.zab.codec";
    private static final String COLLECT = "io.zab.collect";
    private static final String CONCURRENT = "io.zab.concurrent";
    private static final String HEAP = "io.zab.heap";
    private static final String MESSAGE = "io.zab.message";
    private static final String PROTOCOL = "io.zab.protocol";
    private static final String PEER = "io.zab.protocol.peer";
    private static final String CONTROL = "io.zab.protocol.control";
    private static final String REPLICA = "io.zab.protocol.replica";
    private static final String ON_DISK = "io.zab.protocol.ondisk";
    private static final String RECORD = "io.zab.record";
    private static final String RELEASE = "io.zab.release";
    private static final String STORAGE = "io.zab.storage";
    private static final String DISK = "io.zab.storage.disk";
    private static final String RUNTIME = "io.zab.runtime";
    private static final String TRANSPORT = "io.zab.transport";

    /** The layers of a peer. A package may use only itself and the layers after its own. */
    private static final List<List<String>> PEER_LAYERS = List.of(
            List.of(PEER),
            List.of(PROTOCOL + ".election", PROTOCOL + ".follower", PROTOCOL + ".leader"),
            List.of(PROTOCOL + ".sync"),
            List.of(PROTOCOL + ".state"),
            List.of(PROTOCOL + ".history"),
            List.of(PROTOCOL));

    /** The pure parts of a replicated record. Each may use only those after it. */
    private static final List<String> RECORD_LAYERS = List.of(RECORD + ".update", RECORD + ".view", RECORD + ".state");

    /** The runtime and its sub-packages. Each may use only those after it. */
    private static final List<String> RUNTIME_LAYERS = List.of(
            RUNTIME,
            RUNTIME + ".record",
            RUNTIME + ".heap",
            RUNTIME + ".backup",
            RUNTIME + ".continuous",
            RUNTIME + ".compare",
            RUNTIME + ".query",
            RUNTIME + ".apply",
            RUNTIME + ".admission",
            RUNTIME + ".log",
            RUNTIME + ".ondisk",
            RUNTIME + ".mount",
            RUNTIME + ".layout",
            RUNTIME + ".request",
            RUNTIME + ".resize",
            RUNTIME + ".status",
            RUNTIME + ".support");

    /** The types of io.zab that are not values: they have threads, files or user code behind them. */
    private static final Set<String> STATEFUL_API_TYPES =
            Set.of("io.zab.ZabNode", "io.zab.Storage", "io.zab.StateMachine", "io.zab.Snapshot");

    // The protocol is a pure function of its inputs.

    @Test
    void protocolUsesNoFileSocketClockThreadLoggerOrRandomSource() {
        check(
                PROTOCOL,
                dependOnlyOn(
                        "itself, messages, io.zab and pure JDK types",
                        type -> isIn(type, PROTOCOL, MESSAGE, API) || isPureJdkType(type)));
        check(PROTOCOL, makeNoCallThat("reads a clock", ArchitectureRules::readsClock));
        check(PROTOCOL, makeNoCallThat("uses its own random source", ArchitectureRules::usesOwnRandomSource));
        check(
                PROTOCOL,
                makeNoCallThat("uses process-wide settings or exits the JVM", ArchitectureRules::usesProcessState));
    }

    @Test
    void protocolUsesOnlyValueTypesOfTheApi() {
        check(
                PROTOCOL,
                haveNoDependency(
                        "on a stateful API type", dependency -> isStatefulApiType(dependency.getTargetClass())));
    }

    @Test
    void peerPackagesUseOnlyTheLayersBelowThem() {
        for (int layer = 0; layer < PEER_LAYERS.size(); layer++) {
            List<String> below =
                    PEER_LAYERS.stream().skip(layer + 1).flatMap(List::stream).toList();
            for (String own : PEER_LAYERS.get(layer)) {
                classes()
                        .that()
                        .resideInAPackage(own)
                        .should(dependOnlyOn(
                                "itself and " + below + " of the protocol's packages",
                                type -> !isIn(type, PROTOCOL)
                                        || packageOf(type).equals(own)
                                        || below.contains(packageOf(type))))
                        .check(PRODUCTION);
            }
        }
    }

    /** The inner layers' classes are public only for the layers above them. */
    @Test
    void runtimeAndControlLayerUseOnlyWhatADriverNeeds() {
        List<String> inner = PEER_LAYERS.subList(1, PEER_LAYERS.size() - 1).stream()
                .flatMap(List::stream)
                .toList();
        for (String packageName : List.of(RUNTIME, CONTROL, REPLICA, ON_DISK)) {
            check(packageName, dependOnlyOn("other packages than " + inner, type -> !inner.contains(packageOf(type))));
        }
    }

    @Test
    void protocolHasNoPublicMutableField() {
        fields().that()
                .areDeclaredInClassesThat()
                .resideInAPackage(PROTOCOL + "..")
                .and()
                .arePublic()
                .should()
                .beFinal()
                .check(PRODUCTION);
    }

    @Test
    void controlLayerDoesNotDependOnTheComparisons() {
        check(
                CONTROL,
                haveNoDependency(
                        "on the comparisons",
                        dependency -> packageOf(dependency.getTargetClass()).equals(REPLICA)));
    }

    /** The entry points serve the protocol thread, the apply thread and the start of a node. */
    @Test
    void controlLayerExposesOnlyValuesInterfacesAndItsEntryPoints() {
        assertThat(PRODUCTION.stream()
                        .filter(type -> List.of(CONTROL, REPLICA).contains(packageOf(type))
                                && type.getModifiers().contains(JavaModifier.PUBLIC))
                        .filter(type -> !type.isRecord() && !type.isEnum() && !type.isInterface())
                        .map(JavaClass::getSimpleName))
                .containsExactlyInAnyOrder("Control", "ReplicaControl", "FailureVotes", "ListHistory");
    }

    /** A seed must replay in any JVM, but the JDK's immutable sets and maps iterate in a random order per JVM. */
    @Test
    void protocolIteratesInTheSameOrderInEveryJvm() {
        for (String packageName : List.of(PROTOCOL, MESSAGE)) {
            check(
                    packageName,
                    makeNoCallThat(
                            "creates a set or map with random iteration order",
                            ArchitectureRules::createsRandomlyOrderedCollection));
        }
    }

    @Test
    void protocolAndStorageBehaveTheSameOnEveryHost() {
        for (String packageName : List.of(PROTOCOL, MESSAGE, STORAGE, DISK)) {
            check(packageName, makeNoCallThat("depends on the host", ArchitectureRules::dependsOnHost));
            check(packageName, makeNoCallThat("uses its own random source", ArchitectureRules::usesOwnRandomSource));
        }
    }

    @Test
    void messagePackageUsesOnlyValueTypes() {
        check(
                MESSAGE,
                dependOnlyOn(
                        "itself, io.zab and pure JDK types", type -> isIn(type, MESSAGE, API) || isPureJdkType(type)));
        check(
                MESSAGE,
                haveNoDependency(
                        "on a stateful API type", dependency -> isStatefulApiType(dependency.getTargetClass())));
        check(MESSAGE, makeNoCallThat("reads a clock", ArchitectureRules::readsClock));
    }

    @Test
    void recordLayersArePureAndUseOnlyThoseBelowThem() {
        for (int layer = 0; layer < RECORD_LAYERS.size(); layer++) {
            List<String> allowed = RECORD_LAYERS.subList(layer, RECORD_LAYERS.size());
            String own = allowed.getFirst();
            check(
                    own,
                    dependOnlyOn(
                            allowed
                                    + ", the codecs, the collections, the heap estimates, Invariant, io.zab and pure JDK types",
                            type -> allowed.contains(packageOf(type))
                                    || type.getName().equals(PROTOCOL + ".Invariant")
                                    || isIn(type, CODEC, COLLECT, HEAP, API)
                                    || isPureJdkType(type)));
            check(own, makeNoCallThat("reads a clock", ArchitectureRules::readsClock));
            check(own, makeNoCallThat("uses its own random source", ArchitectureRules::usesOwnRandomSource));
        }
    }

    /** So all releases of an application apply a command alike, and none of its code can stop a replica. */
    @Test
    void recordStateDecodesNoKeyOrValue() {
        check(
                RECORD + ".state",
                haveNoDependency("on the codecs", dependency -> isIn(dependency.getTargetClass(), CODEC)));
    }

    // The packages below the runtime depend neither on each other nor on the runtime.

    @Test
    void storageDoesNotDependOnProtocolTransportOrRuntime() {
        for (String packageName : List.of(STORAGE, DISK)) {
            check(
                    packageName,
                    haveNoDependency(
                            "on protocol, transport or runtime",
                            dependency -> isIn(dependency.getTargetClass(), PROTOCOL, TRANSPORT, RUNTIME)));
        }
    }

    @Test
    void transportDoesNotDependOnStorage() {
        check(
                TRANSPORT,
                haveNoDependency("on storage", dependency -> isIn(dependency.getTargetClass(), STORAGE, DISK)));
    }

    @Test
    void transportDoesNotDependOnProtocolOrRuntime() {
        check(
                TRANSPORT,
                haveNoDependency(
                        "on protocol or runtime", dependency -> isIn(dependency.getTargetClass(), PROTOCOL, RUNTIME)));
    }

    @Test
    void apiDoesNotDependOnProtocol() {
        check(API, haveNoDependency("on protocol", dependency -> isIn(dependency.getTargetClass(), PROTOCOL)));
    }

    /** The one exception is the in-memory network, which needs a clock for its delays. */
    @Test
    void onlyRuntimeReadsTheClock() {
        for (String packageName : List.of(API, CODEC, MESSAGE, PROTOCOL, STORAGE, DISK, TRANSPORT)) {
            check(
                    packageName,
                    makeNoCallThat(
                            "reads a clock",
                            access -> readsClock(access)
                                    && !topLevel(access.getOriginOwner()).equals("io.zab.transport.Timeline")));
        }
    }

    @Test
    void runtimePackagesUseOnlyThoseBelowThem() {
        for (int layer = 1; layer < RUNTIME_LAYERS.size(); layer++) {
            List<String> above = RUNTIME_LAYERS.subList(0, layer);
            check(
                    RUNTIME_LAYERS.get(layer),
                    haveNoDependency(
                            "on " + above, dependency -> above.contains(packageOf(dependency.getTargetClass()))));
        }
    }

    /** Admission runs on the caller's thread or in a round, so a test or the simulator can drive each rule. */
    @Test
    void admissionStartsNoThreadAndUsesNoExecutor() {
        check(
                RUNTIME + ".admission",
                makeNoCallThat(
                        "starts a thread or uses an executor",
                        access -> Executor.class.isAssignableFrom(
                                        access.getTargetOwner().reflect())
                                || access.getTargetOwner().getName().equals(RUNTIME + ".support.Threads")
                                || (Thread.class.isAssignableFrom(
                                                access.getTargetOwner().reflect())
                                        && !Set.of("currentThread", "interrupt").contains(access.getName()))));
    }

    // The API's dependencies on internal packages (decision 13).

    @Test
    void onlyTheEntryPointsOfTheApiDependOnRuntime() {
        for (String packageName : List.of(API, MESSAGE, PROTOCOL, STORAGE, DISK, TRANSPORT)) {
            check(
                    packageName,
                    haveNoDependency(
                            "on the runtime except from ZabNodeBuilder.start(), Backups, Replicated and DatabaseFiles",
                            dependency -> isIn(dependency.getTargetClass(), RUNTIME)
                                    && !isFromBuilderStart(dependency)
                                    && !isFromBackups(dependency)
                                    && !(dependency.getOriginClass().isEquivalentTo(Replicated.class)
                                            && packageOf(dependency.getTargetClass())
                                                    .equals(RUNTIME + ".record"))
                                    && !(dependency.getOriginClass().isEquivalentTo(DatabaseFiles.class)
                                            && packageOf(dependency.getTargetClass())
                                                    .equals(RUNTIME + ".ondisk"))));
        }
    }

    @Test
    void apiDependsOnStorageOnlyToCreateDisks() {
        check(
                API,
                haveNoDependency(
                        "on storage except from Storage to a Disk",
                        dependency ->
                                isIn(dependency.getTargetClass(), STORAGE, DISK) && !isFromStorageToDisk(dependency)));
    }

    @Test
    void codecsDependOnlyOnTheApi() {
        check(
                CODEC,
                dependOnlyOn(
                        "itself and io.zab of zab's packages",
                        type -> !packageOf(type).startsWith("io.zab") || isIn(type, CODEC, API)));
        check(
                CODEC,
                haveNoDependency(
                        "on a stateful API type", dependency -> isStatefulApiType(dependency.getTargetClass())));
    }

    @Test
    void apiUsesTheCodecsThroughOneClass() {
        check(
                API,
                dependOnlyOn(
                        "Codecs of the codecs' package",
                        type -> !isIn(type, CODEC) || type.getSimpleName().equals("Codecs")));
    }

    // Futures.

    /** The core's other classes may come from an older jar. */
    @Test
    void releaseCheckDependsOnlyOnTheJdk() {
        check(
                RELEASE,
                dependOnlyOn(
                        "itself and the JDK",
                        type -> isIn(type, RELEASE) || !packageOf(type).startsWith(API)));
    }

    @Test
    void concurrentPackageDependsOnlyOnTheJdk() {
        check(
                CONCURRENT,
                haveNoDependency(
                        "on another package of zab",
                        dependency -> isIn(
                                dependency.getTargetClass(),
                                API,
                                CODEC,
                                MESSAGE,
                                PROTOCOL,
                                STORAGE,
                                DISK,
                                RUNTIME,
                                TRANSPORT)));
    }

    /** The JDK's own futures run a fork-join pool's other tasks on a thread that waits for them. */
    @Test
    void onlyZabFuturesAreCreated() {
        for (String packageName : List.of(API, RUNTIME)) {
            check(
                    packageName,
                    makeNoCallThat(
                            "creates a plain CompletableFuture",
                            access -> access.getTargetOwner().isEquivalentTo(CompletableFuture.class)
                                    && Set.of(
                                                    "<init>",
                                                    "failedFuture",
                                                    "completedFuture",
                                                    "supplyAsync",
                                                    "runAsync",
                                                    "allOf",
                                                    "anyOf")
                                            .contains(access.getName())));
        }
    }

    // Module exports.

    @Test
    void moduleExportsPublicPackagesToAllAndInternalOnesOnlyToOwnModules() throws IOException {
        ModuleDescriptor module;
        try (InputStream in = Files.newInputStream(CLASSES.resolve("module-info.class"))) {
            module = ModuleDescriptor.read(in);
        }

        Map<String, Set<String>> exports = module.exports().stream()
                .collect(Collectors.toMap(ModuleDescriptor.Exports::source, ModuleDescriptor.Exports::targets));
        assertThat(exports)
                .isEqualTo(Map.ofEntries(
                        Map.entry(API, Set.of()),
                        Map.entry(MESSAGE, Set.of()),
                        Map.entry(TRANSPORT, Set.of()),
                        Map.entry(CODEC, Set.of("io.zab.http", "io.zab.recipes", "io.zab.testkit")),
                        Map.entry(COLLECT, Set.of("io.zab.recipes", "io.zab.zookeeper")),
                        Map.entry(
                                CONCURRENT,
                                Set.of(
                                        "io.zab.embedded",
                                        "io.zab.http",
                                        "io.zab.recipes",
                                        "io.zab.sqlite",
                                        "io.zab.testkit",
                                        "io.zab.transport.netty",
                                        "io.zab.zookeeper")),
                        Map.entry(
                                RELEASE,
                                Set.of(
                                        "io.zab.embedded",
                                        "io.zab.recipes",
                                        "io.zab.sqlite",
                                        "io.zab.transport.netty",
                                        "io.zab.zookeeper")),
                        Map.entry(HEAP, Set.of("io.zab.http", "io.zab.recipes", "io.zab.micrometer")),
                        Map.entry(PROTOCOL, Set.of("io.zab.testkit")),
                        Map.entry(PEER, Set.of("io.zab.testkit")),
                        Map.entry(ON_DISK, Set.of("io.zab.testkit")),
                        Map.entry(STORAGE, Set.of("io.zab.testkit")),
                        Map.entry(DISK, Set.of("io.zab.http")),
                        Map.entry(RUNTIME, Set.of("io.zab.http")),
                        Map.entry(RUNTIME + ".record", Set.of("io.zab.http")),
                        Map.entry(RUNTIME + ".request", Set.of("io.zab.recipes")),
                        Map.entry(RUNTIME + ".continuous", Set.of("io.zab.embedded")),
                        Map.entry(RUNTIME + ".admission", Set.of("io.zab.http"))));
        assertThat(module.isOpen()).isFalse();
    }

    @Test
    void everyPackageIsCoveredByTheseRules() {
        List<String> covered = new ArrayList<>(List.of(
                API,
                CODEC,
                COLLECT,
                CONCURRENT,
                HEAP,
                RELEASE,
                MESSAGE,
                CONTROL,
                REPLICA,
                ON_DISK,
                STORAGE,
                DISK,
                TRANSPORT));
        PEER_LAYERS.forEach(covered::addAll);
        covered.addAll(RECORD_LAYERS);
        covered.addAll(RUNTIME_LAYERS);

        assertThat(PRODUCTION.stream().map(JavaClass::getPackageName).collect(Collectors.toSet()))
                .containsExactlyInAnyOrderElementsOf(covered);
    }

    // Guarantees to applications that embed the library.

    @Test
    void libraryReadsNoSystemPropertyAndNeverExitsTheJvm() {
        classes()
                .should(makeNoCallThat(
                        "uses process-wide settings or exits the JVM", ArchitectureRules::usesProcessState))
                .check(PRODUCTION);
    }

    @Test
    void libraryPrintsNothingToTheConsole() {
        classes().should(makeNoCallThat("prints", ArchitectureRules::prints)).check(PRODUCTION);
    }

    @Test
    void staticFieldsAreFinal() {
        fields().that().areStatic().should().beFinal().check(PRODUCTION);
    }

    @Test
    void exportedTypesExposeNoThirdPartyOrInternalType() {
        for (String packageName : List.of(API, MESSAGE, TRANSPORT)) {
            check(
                    packageName,
                    exposeOnly(
                            "JDK types and exported types",
                            type -> type.isPrimitive()
                                    || type.getPackageName().startsWith("java.")
                                    || isIn(type, API, MESSAGE, TRANSPORT)));
        }
    }

    /** A rule for {@link #RUNTIME} or {@link #PROTOCOL} also applies to its sub-packages. */
    private static void check(String packageName, ArchCondition<JavaClass> condition) {
        String pattern = List.of(RUNTIME, PROTOCOL).contains(packageName) ? packageName + ".." : packageName;
        classes().that().resideInAPackage(pattern).should(condition).check(PRODUCTION);
    }

    /** The sub-packages of {@link #RUNTIME} and {@link #PROTOCOL} count as part of them. */
    private static boolean isIn(JavaClass type, String... packageNames) {
        String name = packageOf(type).startsWith(PROTOCOL + ".") ? PROTOCOL : packageOf(type);
        return Arrays.asList(packageNames).contains(RUNTIME_LAYERS.contains(name) ? RUNTIME : name);
    }

    private static String packageOf(JavaClass type) {
        return type.getBaseComponentType().getPackageName();
    }

    private static boolean isStatefulApiType(JavaClass type) {
        return STATEFUL_API_TYPES.contains(topLevel(type));
    }

    private static boolean isFromBuilderStart(Dependency dependency) {
        return dependency.getDescription().startsWith("Method <io.zab.ZabNodeBuilder.start()>")
                || dependency.getDescription().startsWith("Method <io.zab.NodeOptions.toConfig()>");
    }

    private static boolean isFromBackups(Dependency dependency) {
        return topLevel(dependency.getOriginClass()).equals("io.zab.Backups")
                && Set.of("BackupRestore", "FirstBackup", "Salvage", "MountLoader", "MountSpec")
                        .contains(dependency.getTargetClass().getSimpleName());
    }

    private static boolean isFromStorageToDisk(Dependency dependency) {
        return topLevel(dependency.getOriginClass()).equals("io.zab.Storage")
                && dependency.getTargetClass().isAssignableTo("io.zab.storage.Disk");
    }

    private static String topLevel(JavaClass type) {
        return type.getBaseComponentType().getName().replaceFirst("\\$.*", "");
    }
}
