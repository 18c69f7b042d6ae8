package io.zab.recipes.internal;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** Enforces the layers in docs/internals/recipes.md. */
class ArchitectureTest {
    private static final JavaClasses MAIN = new ClassFileImporter().importPath(Path.of("target", "classes"));
    private static final String INTERNAL = "io.zab.recipes.internal";

    private static String layer(String name) {
        return INTERNAL + "." + name + "..";
    }

    @Test
    void eachLayerUsesOnlyThoseBelowIt() {
        layeredArchitecture()
                .consideringOnlyDependenciesInLayers()
                .layer("format")
                .definedBy(layer("format"))
                .layer("state")
                .definedBy(layer("state"))
                .layer("process")
                .definedBy(layer("process"))
                .layer("remote")
                .definedBy(layer("remote"))
                .layer("node")
                .definedBy(layer("node"))
                .whereLayer("format")
                .mayNotAccessAnyLayer()
                .whereLayer("state")
                .mayOnlyAccessLayers("format")
                .whereLayer("process")
                .mayOnlyAccessLayers("format")
                .whereLayer("remote")
                .mayOnlyAccessLayers("format", "process")
                .whereLayer("node")
                .mayOnlyAccessLayers("format", "state", "process")
                .check(MAIN);
    }

    @Test
    void everyInternalClassIsInALayer() {
        classes()
                .that()
                .resideInAPackage(INTERNAL + "..")
                .and()
                .doNotHaveSimpleName("package-info")
                .should()
                .resideInAnyPackage(layer("format"), layer("state"), layer("process"), layer("remote"), layer("node"))
                .check(MAIN);
    }

    @Test
    void stateHasNoThreadClockLoggerOrRandomness() {
        noClasses()
                .that()
                .resideInAnyPackage(layer("format"), layer("state"))
                .should()
                .dependOnClassesThat()
                .haveNameMatching("org\\.slf4j\\..*|java\\.lang\\.Thread|java\\.time\\.Clock|java\\..*Random.*")
                .orShould()
                .callMethod(System.class, "nanoTime")
                .orShould()
                .callMethod(System.class, "currentTimeMillis")
                .check(MAIN);
    }

    @Test
    void stateIsExportedToNoModule() throws IOException {
        assertThat(Files.readString(Path.of("src/main/java/module-info.java")))
                .doesNotContain("exports " + INTERNAL + ".state");
    }
}
