package io.zab.testkit.mutants;

import java.io.File;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/**
 * Compiles the unchanged sources once, and a mutant's files into a folder that precedes them on the class path. The
 * working tree is never modified.
 */
final class MutatedTree {
    private static final List<String> MAIN =
            List.of("zab-core/src/main/java", "zab-testkit/src/main/java", "zab-recipes/src/main/java");
    private static final List<String> TEST = List.of(
            "zab-core/src/test/java",
            "zab-testkit/src/test/java",
            "zab-recipes/src/test/java",
            "zab-server/src/test/java",
            "zab-zookeeper/src/test/java");
    /** Parts of this module need Netty, so only the frontend and what it uses are compiled. */
    private static final String ZOOKEEPER = "zab-zookeeper/src/main/java";

    private static final List<String> ZOOKEEPER_ROOTS =
            List.of("connection/Frontend.java", "state/ZkStateMachine.java");
    /** The module declaration and the sources that need JUnit. */
    private static final Pattern UNNEEDED = Pattern.compile("module-info|testkit[/\\\\]transport");

    private final Path root;
    private final String libraries;
    private final Path work;
    private final PrintStream out;

    MutatedTree(Path root, String libraries, Path work, PrintStream out) {
        this.root = root;
        this.libraries = libraries;
        this.work = work;
        this.out = out;
    }

    /** Returns the class path of the unchanged main classes. */
    String unchanged() throws IOException {
        Path classes = work.resolve("classes");
        if (!Files.exists(classes)) {
            List<String> files = new ArrayList<>();
            for (String tree : MAIN) {
                try (Stream<Path> walk = Files.walk(root.resolve(tree))) {
                    walk.map(Path::toString)
                            .filter(file -> file.endsWith(".java")
                                    && !UNNEEDED.matcher(file).find())
                            .forEach(files::add);
                }
            }
            Path zookeeper = root.resolve(ZOOKEEPER);
            ZOOKEEPER_ROOTS.forEach(file -> files.add(
                    zookeeper.resolve("io/zab/zookeeper/internal/" + file).toString()));
            compile("the unchanged sources", libraries + File.pathSeparator + zookeeper, classes, files, List.of());
        }
        return classes + File.pathSeparator + libraries;
    }

    /**
     * Returns the class path with the mutant applied.
     *
     * @throws IllegalStateException if the mutant no longer applies or does not compile
     */
    String with(Mutant mutant) throws IOException {
        String unchanged = unchanged();
        Path sources = work.resolve("changed");
        Path classes = work.resolve("changed-classes");
        delete(sources);
        delete(classes);
        List<String> files = new ArrayList<>();
        for (Map.Entry<String, String> changed : mutant.applyTo(root).entrySet()) {
            Path file = sources.resolve(changed.getKey());
            Files.createDirectories(file.getParent());
            Files.writeString(file, changed.getValue());
            files.add(file.toString());
        }
        compile("mutant " + mutant.name(), unchanged, classes, files, List.of());
        return classes + File.pathSeparator + unchanged;
    }

    /** Compiles these test classes and their dependencies against the unchanged code, and returns their folder. */
    String tests(List<String> names) throws IOException {
        Path classes = work.resolve("test-classes");
        List<String> files = new ArrayList<>();
        for (String name : names) {
            String file = name.replace('.', '/') + ".java";
            Path found = TEST.stream()
                    .map(tree -> root.resolve(tree).resolve(file))
                    .filter(Files::exists)
                    .findFirst()
                    .orElseThrow(() -> new IllegalStateException("No such test: " + name));
            if (!Files.exists(classes.resolve(name.replace('.', '/') + ".class"))) {
                files.add(found.toString());
            }
        }
        if (!files.isEmpty()) {
            String sources = String.join(
                    File.pathSeparator,
                    TEST.stream().map(tree -> root.resolve(tree).toString()).toList());
            compile("tests", unchanged(), classes, files, List.of("-sourcepath", sources, "-implicit:class"));
        }
        return classes.toString();
    }

    private void compile(String what, String classPath, Path classes, List<String> files, List<String> options)
            throws IOException {
        Files.createDirectories(classes);
        List<String> arguments = new ArrayList<>(
                List.of("-proc:none", "-nowarn", "--release=17", "-cp", classPath, "-d", classes.toString()));
        arguments.addAll(options);
        arguments.addAll(files);
        int status = ToolProvider.getSystemJavaCompiler().run(null, out, System.err, arguments.toArray(String[]::new));
        if (status != 0) {
            throw new IllegalStateException("Cannot compile " + what);
        }
    }

    static void delete(Path folder) throws IOException {
        if (Files.exists(folder)) {
            try (Stream<Path> walk = Files.walk(folder)) {
                for (Path file : walk.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
    }
}
