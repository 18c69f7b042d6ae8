package io.zab.transport.netty;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.fields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.io.IOException;
import java.io.InputStream;
import java.lang.module.ModuleDescriptor;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks that this module uses only the core's SPI, messages and value types, and does not expose Netty. */
class NettyArchitectureTest {
    private static final String OURS = "io.zab.transport.netty";
    /** Each of these packages may use only those after it. */
    private static final List<String> LAYERS =
            List.of(OURS, OURS + ".frames", OURS + ".loop", OURS + ".keys", OURS + ".codec", OURS + ".wire");

    private static final List<String> PUBLIC = List.of("NettyTransport", "Tls", "SecurityStatus", "CallerFilter");
    private static final JavaClasses PRODUCTION = new ClassFileImporter().importPath(Path.of("target", "classes"));

    @Test
    void usesOnlyTheSpiMessagesAndValuesOfTheCore() {
        classes()
                .that(resideInAPackage(OURS + ".."))
                .should()
                .onlyDependOnClassesThat(resideInAnyPackage(
                        "io.zab",
                        "io.zab.concurrent",
                        "io.zab.release",
                        "io.zab.message",
                        "io.zab.transport",
                        OURS + "..",
                        "io.netty..",
                        "com.google.protobuf..",
                        "org.slf4j..",
                        "org.jspecify..",
                        "java..",
                        "javax.crypto",
                        "javax.net.ssl..",
                        "javax.security.auth.x500"))
                .check(PRODUCTION);
    }

    @Test
    void packagesUseOnlyThoseBelowThem() {
        assertThat(PRODUCTION.stream().map(JavaClass::getPackageName).distinct())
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
    void moduleExportsNoSubPackage() throws IOException {
        try (InputStream in = Files.newInputStream(Path.of("target", "classes", "module-info.class"))) {
            assertThat(ModuleDescriptor.read(in).exports())
                    .filteredOn(export -> !export.isQualified())
                    .extracting(ModuleDescriptor.Exports::source)
                    .containsExactly(OURS);
        }
    }

    /** Users compile against these classes only, so Netty and protobuf can be replaced. */
    @Test
    void onlyTheTransportAndItsTlsTypesArePublic() {
        assertThat(PRODUCTION.stream()
                        .filter(type -> type.getPackageName().equals(OURS) && !type.isNestedClass())
                        .filter(type -> type.getModifiers().contains(JavaModifier.PUBLIC))
                        .map(JavaClass::getSimpleName))
                .containsExactlyInAnyOrderElementsOf(PUBLIC);
    }

    @Test
    void publicSignaturesExposeNoNettyProtobufOrInternalType() {
        assertThat(PUBLIC.stream()
                        .flatMap(name -> PRODUCTION.get(OURS + "." + name).getMembers().stream())
                        .filter(member -> member.getModifiers().contains(JavaModifier.PUBLIC))
                        .flatMap(member -> member.getAllInvolvedRawTypes().stream())
                        .map(type -> type.getBaseComponentType())
                        .filter(type -> !type.isPrimitive())
                        .map(JavaClass::getPackageName))
                .allMatch(name -> name.matches("javax?\\..*") || name.startsWith("io.zab"))
                .noneMatch(name -> name.startsWith(OURS + "."));
    }

    @Test
    void noStaticFieldCanBeAssigned() {
        fields().that()
                .areDeclaredInClassesThat(
                        resideInAnyPackage(OURS, OURS + ".frames", OURS + ".loop", OURS + ".keys", OURS + ".codec"))
                .and()
                .areStatic()
                .should()
                .beFinal()
                .check(PRODUCTION);
    }
}
