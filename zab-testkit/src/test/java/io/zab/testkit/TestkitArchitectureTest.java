package io.zab.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the testkit's package dependencies. {@link SeedAloneTest} checks determinism. */
class TestkitArchitectureTest {
    private static final JavaClasses PRODUCTION = new ClassFileImporter().importPath(Path.of("target", "classes"));

    private static final String MODEL = "io.zab.testkit.internal.model";
    private static final String PREDICATE = "io.zab.testkit.internal.invariant.cluster";

    private static final Set<String> REPORTED = Set.of("io.zab.protocol.PeerStatus", "io.zab.protocol.Outcome");

    /** The model and the invariants may see the status and outcomes that a peer reports, but none of its logic. */
    @Test
    void modelDoesNotDependOnProtocolLogic() {
        assertThat(dependenciesOf(
                        List.of(MODEL, PREDICATE),
                        type -> type.getName().startsWith("io.zab.")
                                && !Set.of("io.zab", "io.zab.message", MODEL, PREDICATE)
                                        .contains(type.getPackageName())
                                && !REPORTED.contains(type.getName().replaceFirst("\\$.*", ""))))
                .isEmpty();
    }

    /** The checker must work for any application, including stores not built on zab. */
    @Test
    void historyCheckerDependsOnlyOnZxid() {
        assertThat(dependenciesOf(
                        List.of("io.zab.testkit.history"),
                        type -> type.getName().startsWith("io.zab.")
                                && !type.getName().equals("io.zab.Zxid")
                                && !type.getPackageName().equals("io.zab.testkit.history")))
                .isEmpty();
    }

    /** The runtime needs real threads, which a simulation does not have. */
    @Test
    void testkitDoesNotDependOnTheRuntime() {
        List<String> everywhere =
                PRODUCTION.stream().map(JavaClass::getPackageName).distinct().toList();
        assertThat(dependenciesOf(everywhere, type -> type.getPackageName().startsWith("io.zab.runtime")))
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"scenario", "operator", "cli"})
    void simulatorsInTheTestSourcesDoNotDependOnTheRuntime(String name) {
        assertThat(new ClassFileImporter().importPath(Path.of("target/test-classes/io/zab/testkit/internal", name)))
                .filteredOn(type -> !type.getName().endsWith("Test"))
                .isNotEmpty()
                .flatMap(JavaClass::getDirectDependenciesFromSelf)
                .filteredOn(dependency ->
                        dependency.getTargetClass().getPackageName().startsWith("io.zab.runtime"))
                .isEmpty();
    }

    private static List<String> dependenciesOf(List<String> packages, Predicate<JavaClass> forbidden) {
        return in(packages)
                .flatMap(type -> type.getDirectDependenciesFromSelf().stream())
                .filter(dependency -> forbidden.test(dependency.getTargetClass().getBaseComponentType()))
                .map(Dependency::getDescription)
                .toList();
    }

    /** Returns the classes of these packages. Each must have some, so that no test passes vacuously. */
    private static Stream<JavaClass> in(List<String> packages) {
        for (String name : packages) {
            assertThat(PRODUCTION)
                    .as(name)
                    .anyMatch(type -> type.getPackageName().equals(name));
        }
        return PRODUCTION.stream().filter(type -> packages.contains(type.getPackageName()));
    }
}
