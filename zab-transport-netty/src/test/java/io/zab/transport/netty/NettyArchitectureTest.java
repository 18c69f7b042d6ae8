package io.zab.transport.netty;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.fields;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks that this module uses only the core's SPI, messages and value types, and does not expose Netty. */
class NettyArchitectureTest {
    private static final String OURS = "io.zab.transport.netty";
    private static final List<String> PUBLIC = List.of("NettyTransport", "Tls", "SecurityStatus");
    private static final JavaClasses PRODUCTION = new ClassFileImporter().importPath(Path.of("target", "classes"));

    @Test
    void usesOnlyTheSpiMessagesAndValuesOfTheCore() {
        classes()
                .that(resideInAPackage(OURS + ".."))
                .should()
                .onlyDependOnClassesThat(resideInAnyPackage(
                        "io.zab",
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
    void publicSignaturesExposeNeitherNettyNorProtobuf() {
        assertThat(PUBLIC.stream()
                        .flatMap(name -> PRODUCTION.get(OURS + "." + name).getMembers().stream())
                        .filter(member -> member.getModifiers().contains(JavaModifier.PUBLIC))
                        .flatMap(member -> member.getAllInvolvedRawTypes().stream())
                        .map(type -> type.getBaseComponentType())
                        .filter(type -> !type.isPrimitive())
                        .map(JavaClass::getPackageName))
                .allMatch(name -> name.matches("javax?\\..*") || name.startsWith("io.zab"));
    }

    @Test
    void noStaticFieldCanBeAssigned() {
        fields().that()
                .areDeclaredInClassesThat(resideInAPackage(OURS))
                .and()
                .areStatic()
                .should()
                .beFinal()
                .check(PRODUCTION);
    }
}
