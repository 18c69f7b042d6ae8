package io.zab.spring.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.assertj.core.api.ThrowingConsumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.FilteredClassLoader;

/**
 * Checks what japicmp does not: the components of public records, and the visibility of fields.
 *
 * <p>japicmp accepts a new component if the old constructor is kept, and it accepts swapping two components of the same
 * type. Both break record patterns in application code. The test is in this module because it has every library on its
 * class path.
 */
class RecordCompatibilityTest {
    private static final Path STUBS = Path.of("../compatibility/api");

    private static URLClassLoader stubs;
    private static final List<Class<?>> RELEASED = new ArrayList<>();

    @BeforeAll
    static void loadStubs() throws Exception {
        List<URL> jars = new ArrayList<>();
        List<String> names = new ArrayList<>();
        try (Stream<Path> files = Files.list(STUBS)) {
            for (Path jar : files.toList()) {
                jars.add(jar.toUri().toURL());
                names.addAll(classNames(jar));
            }
        }
        stubs = new URLClassLoader(jars.toArray(URL[]::new), new FilteredClassLoader("io.zab"));
        for (String name : names) {
            Class<?> old = Class.forName(name, false, stubs);
            assertThat(old.getClassLoader()).as("loader of %s", name).isSameAs(stubs);
            if (Modifier.isPublic(old.getModifiers())) {
                RELEASED.add(old);
            }
        }
    }

    @AfterAll
    static void closeStubs() throws IOException {
        stubs.close();
    }

    @Test
    void publicRecordsKeepTheirComponents() {
        assertThat(RELEASED).filteredOn(Class::isRecord).isNotEmpty().allSatisfy((ThrowingConsumer<Class<?>>)
                old -> assertThat(components(current(old)))
                        .as("components of %s", old.getName())
                        .isEqualTo(components(old)));
    }

    /** japicmp accepts a constant that becomes package-private. */
    @Test
    void publicFieldsStayPublic() {
        assertThat(RELEASED)
                .filteredOn(old -> !publicFields(old).isEmpty())
                .isNotEmpty()
                .allSatisfy((ThrowingConsumer<Class<?>>) old -> assertThat(publicFields(current(old)))
                        .as("public fields of %s", old.getName())
                        .containsAll(publicFields(old)));
    }

    private static Class<?> current(Class<?> old) throws ClassNotFoundException {
        return Class.forName(old.getName(), false, RecordCompatibilityTest.class.getClassLoader());
    }

    private static List<String> publicFields(Class<?> type) {
        return Stream.of(type.getFields()).map(Field::getName).toList();
    }

    private static List<String> classNames(Path jar) throws IOException {
        try (ZipFile zip = new ZipFile(jar.toFile())) {
            return zip.stream()
                    .map(ZipEntry::getName)
                    .map(file -> file.replaceFirst("\\.class$", "").replace('/', '.'))
                    .toList();
        }
    }

    private static List<String> components(Class<?> type) {
        assertThat(type).isRecord();
        return Stream.of(type.getRecordComponents())
                .map(RecordComponent::getName)
                .toList();
    }
}
