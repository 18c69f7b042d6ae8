package io.zab.http.internal.port;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Enforces the layout that this package's {@code package-info} describes. */
class ArchitectureTest {
    private static final JavaClasses PRODUCTION = new ClassFileImporter().importPath(Path.of("target", "classes"));

    /** From the top to the bottom. */
    private static final List<String> PACKAGES = Stream.of(
                    ".port", ".page", ".admin", ".records", ".recipes", ".access", ".http", ".json")
            .map(name -> "io.zab.http.internal" + name)
            .toList();

    @Test
    void everyPackageHasAPlaceInTheOrder() {
        assertThat(PRODUCTION.stream().map(JavaClass::getPackageName).distinct())
                .containsExactlyInAnyOrderElementsOf(PACKAGES);
    }

    @Test
    void packageUsesOnlyThoseBelowIt() {
        for (int i = 1; i < PACKAGES.size(); i++) {
            noClasses()
                    .that()
                    .resideInAPackage(PACKAGES.get(i))
                    .should()
                    .dependOnClassesThat()
                    .resideInAnyPackage(PACKAGES.subList(0, i).toArray(String[]::new))
                    .check(PRODUCTION);
        }
    }

    @Test
    void onlyTheHttpServerUsesJetty() {
        noClasses()
                .that()
                .resideOutsideOfPackage("io.zab.http.internal.http")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("org.eclipse.jetty..")
                .check(PRODUCTION);
    }
}
