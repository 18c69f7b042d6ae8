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

/** The test is in this module because every other library is built before it. */
class InternalPackagesTest {
    @Test
    void referenceListsExactlyThePackagesThatApplicationsCannotImport() throws IOException {
        // The starter and the testkit are automatic modules, so only their names show what is internal.
        Set<String> hidden = new TreeSet<>(Set.of("io.zab.spring.internal", "io.zab.testkit.internal"));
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

    private static boolean isIn(String name, String root) {
        return (name + ".").startsWith(root + ".");
    }

    private static List<ModuleDescriptor> modules() throws IOException {
        try (Stream<Path> folders = Files.list(Path.of(".."))) {
            return folders.map(folder -> folder.resolve("target/classes"))
                    .filter(classes -> Files.exists(classes.resolve("module-info.class")))
                    .map(classes ->
                            ModuleFinder.of(classes).findAll().iterator().next().descriptor())
                    .toList();
        }
    }
}
