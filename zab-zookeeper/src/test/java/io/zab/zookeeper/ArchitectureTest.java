package io.zab.zookeeper;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.fields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks the dependencies between the packages, and that the simulator can run the server's logic. */
class ArchitectureTest {
    private static final String API = "io.zab.zookeeper";
    /** Each of these packages may use only those after it. */
    private static final List<String> LAYERS = Stream.of(
                    "runtime", "monitor", "migration", "connection", "session", "state", "tree", "auth", "wire")
            .map(name -> API + ".internal." + name)
            .toList();

    private static final List<String> PURE = LAYERS.subList(3, LAYERS.size());
    /** Matches the members that use a file, socket, name service, clock, thread or random source. */
    private static final Pattern IMPURE = Pattern.compile(String.join(
            "|",
            "java\\.io\\.(File|RandomAccessFile).*",
            "java\\.nio\\.(file|channels)\\..*",
            "java\\.net\\.(\\w*Socket\\.|InetAddress\\.get(ByName|AllByName|LocalHost|\\w*HostName)).*",
            "java\\.lang\\.(Thread|Runtime\\.|Process).*",
            "java\\.lang\\.System\\.(?!arraycopy).*",
            "java\\.lang\\.Object\\.(wait|notify).*",
            "java\\.util\\.concurrent\\.(?!TimeUnit\\.(to|[A-Z])).*",
            "java\\.time\\.(Clock.*|\\w+\\.now.*)",
            "java\\..*[rR]andom.*"));

    private static final JavaClasses PRODUCTION = new ClassFileImporter().importPath(Path.of("target", "classes"));

    @Test
    void packagesUseOnlyThoseBelowThem() {
        assertThat(PRODUCTION.stream()
                        .map(JavaClass::getPackageName)
                        .filter(name -> !name.equals(API))
                        .distinct())
                .containsExactlyInAnyOrderElementsOf(LAYERS);
        for (int layer = 1; layer < LAYERS.size(); layer++) {
            noClasses()
                    .that(resideInAPackage(LAYERS.get(layer)))
                    .should()
                    .dependOnClassesThat(
                            resideInAnyPackage(LAYERS.subList(0, layer).toArray(String[]::new)))
                    .check(PRODUCTION);
        }
    }

    @Test
    void logicUsesNoIoClockThreadOrRandomSource() {
        assertThat(PRODUCTION.stream()
                        .filter(type -> PURE.contains(type.getPackageName()))
                        .flatMap(type -> type.getAccessesFromSelf().stream())
                        .filter(access ->
                                IMPURE.matcher(access.getTarget().getFullName()).matches())
                        .map(JavaAccess::getDescription))
                .isEmpty();
    }

    @Test
    void onlyTheRuntimeUsesNetty() {
        noClasses()
                .that()
                .resideOutsideOfPackage(LAYERS.get(0))
                .should()
                .dependOnClassesThat(resideInAPackage("io.netty.."))
                .check(PRODUCTION);
    }

    @Test
    void usesNeitherZooKeeperNorTheInternalsOfTheCore() {
        classes()
                .should()
                .onlyDependOnClassesThat(resideInAnyPackage(
                        "io.zab",
                        "io.zab.collect",
                        "io.zab.concurrent",
                        "io.zab.release",
                        "io.zab.transport",
                        API + "..",
                        "io.netty..",
                        "org.slf4j..",
                        "org.jspecify..",
                        "java..",
                        "com.sun.management",
                        "javax.net.ssl",
                        "javax.security.."))
                .check(PRODUCTION);
    }

    @Test
    void publicSignaturesExposeNoNettyOrInternalType() {
        assertThat(PRODUCTION.stream()
                        .filter(type -> type.getPackageName().equals(API))
                        .filter(type -> type.getModifiers().contains(JavaModifier.PUBLIC))
                        .flatMap(type -> type.getMembers().stream())
                        .filter(member -> member.getModifiers().contains(JavaModifier.PUBLIC))
                        .flatMap(member -> member.getAllInvolvedRawTypes().stream())
                        .map(JavaClass::getPackageName))
                .isNotEmpty()
                .noneMatch(name -> name.startsWith(API + ".") || name.startsWith("io.netty"));
    }

    @Test
    void noStaticFieldCanBeAssigned() {
        fields().that().areStatic().should().beFinal().check(PRODUCTION);
    }
}
