package io.zab.spring.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.FilteredClassLoader;

/**
 * Checks what japicmp does not: the components of public records.
 *
 * <p>japicmp accepts a new component if the old constructor is kept, and it accepts swapping two components of the same
 * type. Both break record patterns in application code. The test is in this module because it has every library on its
 * class path.
 */
class RecordCompatibilityTest {
    private static final Path STUBS = Path.of("../compatibility/api");

    @Test
    void publicRecordsKeepTheirComponents() throws Exception {
        List<URL> jars = new ArrayList<>();
        List<String> names = new ArrayList<>();
        try (Stream<Path> files = Files.list(STUBS)) {
            for (Path jar : files.toList()) {
                jars.add(jar.toUri().toURL());
                names.addAll(classNames(jar));
            }
        }
        Map<String, List<String>> baseline = new TreeMap<>();
        Map<String, List<String>> current = new TreeMap<>();
        try (FilteredClassLoader dependencies = new FilteredClassLoader("io.zab");
                URLClassLoader stubs = new URLClassLoader(jars.toArray(URL[]::new), dependencies)) {
            for (String name : names) {
                Class<?> old = Class.forName(name, false, stubs);
                assertThat(old.getClassLoader()).as("loader of %s", name).isSameAs(stubs);
                if (old.isRecord() && Modifier.isPublic(old.getModifiers())) {
                    baseline.put(name, components(old));
                    current.put(
                            name,
                            components(Class.forName(name, false, getClass().getClassLoader())));
                }
            }
        }

        assertThat(baseline)
                .isNotEmpty()
                .allSatisfy((name, components) -> assertThat(current.get(name))
                        .as("components of %s", name)
                        .isEqualTo(components));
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
