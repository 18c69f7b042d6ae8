package io.zab.testkit.mutants;

import java.io.File;
import java.io.IOException;
import java.io.StringWriter;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;

/** The current class path with one mutant applied, in a separate class loader so that other tests are unaffected. */
public final class MutatedClasses implements AutoCloseable {
    private final URLClassLoader loader;

    private MutatedClasses(URLClassLoader loader) {
        this.loader = loader;
    }

    private static final class Source extends SimpleJavaFileObject {
        private final String text;

        Source(String file, String text) {
            super(URI.create("string:///" + file.substring(file.indexOf("java/") + "java/".length())), Kind.SOURCE);
            this.text = text;
        }

        @Override
        public CharSequence getCharContent(boolean ignoreEncodingErrors) {
            return text;
        }
    }

    /**
     * Compiles the files that the mutant changes.
     *
     * @param root the project root
     * @param name the mutant's name
     * @param work an empty folder for the classes
     */
    public static MutatedClasses with(Path root, String name, Path work) throws IOException {
        Path file = root.resolve("zab-testkit/mutants/" + name + ".txt");
        String classPath = compile(root, Mutant.parse(name, Files.readString(file)), work);
        List<URL> urls = new ArrayList<>();
        for (String entry : classPath.split(File.pathSeparator)) {
            urls.add(Path.of(entry).toUri().toURL());
        }
        return new MutatedClasses(new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader()));
    }

    /** Compiles the mutant into the empty folder {@code work}, and returns the current class path with it. */
    static String compile(Path root, Mutant mutant, Path work) throws IOException {
        List<JavaFileObject> sources = new ArrayList<>();
        mutant.applyTo(root).forEach((path, text) -> sources.add(new Source(path, text)));
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        String classPath = System.getProperty("java.class.path");
        StringWriter problems = new StringWriter();
        // These modules are built after this one, so the compiler finds their types in source form.
        String visible = String.join(
                File.pathSeparator,
                classPath,
                root.resolve("zab-recipes/src/main/java").toString(),
                root.resolve("zab-sqlite/src/main/java").toString(),
                root.resolve("zab-zookeeper/src/main/java").toString());
        List<String> options =
                List.of("-proc:none", "-nowarn", "-implicit:none", "-cp", visible, "-d", work.toString());
        if (!compiler.getTask(problems, null, null, options, null, sources).call()) {
            throw new IllegalStateException("Cannot compile mutant " + mutant.name() + ": " + problems);
        }
        return work + File.pathSeparator + classPath;
    }

    /** Loads a class from the mutated class path. */
    public Class<?> get(String name) throws ClassNotFoundException {
        return loader.loadClass(name);
    }

    @Override
    public void close() throws IOException {
        loader.close();
    }
}
