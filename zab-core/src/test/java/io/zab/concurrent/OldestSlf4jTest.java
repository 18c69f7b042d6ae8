package io.zab.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** An application that also uses ZooKeeper's client gets SLF4J 1.7 from Maven. */
class OldestSlf4jTest {
    @Test
    void coreUsesOnlyClassesThatSlf4j17Has() {
        assertThat(new ClassFileImporter()
                        .importPath(Path.of("target", "classes")).stream()
                                .flatMap(type -> type.getDirectDependenciesFromSelf().stream())
                                .map(dependency -> dependency.getTargetClass().getName())
                                .filter(name -> name.startsWith("org.slf4j."))
                                .distinct())
                .isNotEmpty()
                .isSubsetOf(
                        "org.slf4j.Logger",
                        "org.slf4j.LoggerFactory",
                        "org.slf4j.MDC",
                        "org.slf4j.event.Level",
                        "org.slf4j.helpers.FormattingTuple",
                        "org.slf4j.helpers.MarkerIgnoringBase",
                        "org.slf4j.helpers.MessageFormatter");
    }
}
