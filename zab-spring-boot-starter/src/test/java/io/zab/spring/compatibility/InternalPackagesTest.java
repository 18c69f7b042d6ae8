package io.zab.spring.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.module.ModuleDescriptor;
import java.lang.module.ModuleFinder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The test is in this module because every other library is built before it. */
class InternalPackagesTest {
    @Test
    void referenceListsExactlyThePackagesThatApplicationsCannotImport() throws IOException {
        // zab-http, the starter and the testkit are automatic modules, so only their names show what is internal.
        Set<String> hidden =
                new TreeSet<>(Set.of("io.zab.http.internal", "io.zab.spring.internal", "io.zab.testkit.internal"));
        Set<String> exported = new TreeSet<>();
        for (ModuleDescriptor module : modules()) {
            hidden.addAll(module.packages());
            module.exports().stream().filter(each -> !each.isQualified()).forEach(each -> exported.add(each.source()));
        }
        hidden.removeAll(exported);
        String section = Files.readString(Path.of("../docs/reference/guarantees.md"))
                .split("\n## Compatibility")[1]
                .split("\n## ")[0];
        List<String> listed = Pattern.compile("`(io\\.zab[a-z.]*)`")
                .matcher(section)
                .results()
                .map(name -> name.group(1))
                .toList();

        assertThat(hidden)
                .allMatch(name -> listed.stream().anyMatch(root -> isIn(name, root)), "listed in the reference");
        assertThat(listed)
                .allMatch(root -> hidden.stream().anyMatch(name -> isIn(name, root)), "existing")
                .allMatch(root -> exported.stream().noneMatch(name -> isIn(name, root)), "not exported");
    }

    /** The compiler does not check automatic modules, but the module path and a release's Javadoc do. */
    @ParameterizedTest
    @CsvSource({
        "zab-spring-boot-starter, io.zab.spring",
        "zab-micrometer, io.zab.micrometer",
        "zab-micrometer, io.zab.http",
        "zab-http-core, io.zab.http"
    })
    void automaticModuleImportsOnlyPackagesThatAreExportedToIt(String folder, String name) throws IOException {
        Set<String> hidden = new TreeSet<>();
        for (ModuleDescriptor module : modules()) {
            hidden.addAll(module.packages());
            module.exports().stream()
                    .filter(each -> !each.isQualified() || each.targets().contains(name))
                    .forEach(each -> hidden.remove(each.source()));
        }
        Pattern imports = Pattern.compile("import (?:static )?(io\\.zab[a-z.]*)\\.[A-Z]");
        Set<String> imported = new TreeSet<>();
        try (Stream<Path> files = Files.walk(Path.of("..", folder, "src/main/java"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                imports.matcher(Files.readString(file)).results().forEach(each -> imported.add(each.group(1)));
            }
        }

        assertThat(imported).isNotEmpty().doesNotContainAnyElementsOf(hidden);
    }

    private static boolean isIn(String name, String root) {
        return (name + ".").startsWith(root + ".");
    }

    private static List<ModuleDescriptor> modules() throws IOException {
        // Other folders of the clone may hold a reader's own projects.
        return Pattern.compile("<module>(.*?)</module>")
                .matcher(Files.readString(Path.of("../pom.xml")))
                .results()
                .map(module -> Path.of("..", module.group(1), "target/classes"))
                .filter(classes -> Files.exists(classes.resolve("module-info.class")))
                .map(classes ->
                        ModuleFinder.of(classes).findAll().iterator().next().descriptor())
                .toList();
    }
}
