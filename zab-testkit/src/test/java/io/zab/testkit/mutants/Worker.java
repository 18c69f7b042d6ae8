package io.zab.testkit.mutants;

import io.zab.testkit.internal.run.WorkloadCampaign;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.lang.instrument.ClassDefinition;
import java.lang.instrument.Instrumentation;
import java.lang.instrument.UnmodifiableClassException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * The main class of a JVM that runs checks. It reads one command per line, with tabs between the words, and ends each
 * answer with {@link #DONE}.
 *
 * <ul>
 *   <li>{@code swap FOLDER} redefines the classes in the folder, and prints {@link #SWAPPED} if the JVM allows that.
 *   <li>{@code restore} undoes the swap.
 *   <li>{@code test NAME} runs {@link NamedTests}.
 *   <li>{@code simulate CLASS OPTION ...} calls {@code new CLASS(out).run(options)}.
 * </ul>
 */
public final class Worker {
    static final String DONE = "WORKER DONE";
    static final String SWAPPED = "WORKER SWAPPED";

    private static final PrintStream OUT = System.out;
    private static final List<ClassDefinition> ORIGINALS = new ArrayList<>();
    private static Instrumentation instrumentation;

    private Worker() {}

    public static void premain(String options, Instrumentation given) {
        instrumentation = given;
    }

    public static void main(String[] args) {
        // A check that hangs must not outlive the tool.
        var _ = ProcessHandle.current()
                .parent()
                .orElseThrow()
                .onExit()
                .thenRun(() -> Runtime.getRuntime().halt(1));
        BufferedReader commands = new BufferedReader(new InputStreamReader(System.in, Charset.defaultCharset()));
        try {
            for (String line = commands.readLine(); line != null; line = commands.readLine()) {
                execute(line.split("\t", -1));
                OUT.println("\n" + DONE);
            }
        } catch (Exception | Error e) {
            OUT.println(e.getCause() == null ? e : e.getCause());
        }
        // A test may have left threads behind.
        Runtime.getRuntime().halt(0);
    }

    private static void execute(String[] words)
            throws IOException, ReflectiveOperationException, UnmodifiableClassException {
        switch (words[0]) {
            case "swap" -> swap(Path.of(words[1]));
            case "restore" -> instrumentation.redefineClasses(ORIGINALS.toArray(ClassDefinition[]::new));
            case "test" -> OUT.println("\n" + new NamedTests(words[1]).run());
            case "simulate" -> {
                Constructor<?> constructor = Class.forName(words[1]).getDeclaredConstructor(PrintStream.class);
                Class<?> simulator = constructor.getDeclaringClass();
                Method run = (WorkloadCampaign.class.isAssignableFrom(simulator) ? WorkloadCampaign.class : simulator)
                        .getDeclaredMethod("run", String[].class);
                constructor.setAccessible(true);
                run.setAccessible(true);
                run.invoke(constructor.newInstance(OUT), (Object) Arrays.copyOfRange(words, 2, words.length));
            }
            default -> throw new IllegalArgumentException("Unknown command: " + words[0]);
        }
    }

    private static void swap(Path folder) throws IOException, UnmodifiableClassException {
        ORIGINALS.clear();
        List<ClassDefinition> mutated = new ArrayList<>();
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                String resource = folder.relativize(file).toString().replace(File.separatorChar, '/');
                // An initializer must not see the mutant, because restoring would not undo its effect.
                Class<?> type = Class.forName(resource.replace(".class", "").replace('/', '.'));
                try (InputStream original = ClassLoader.getSystemResourceAsStream(resource)) {
                    ORIGINALS.add(new ClassDefinition(type, original.readAllBytes()));
                }
                mutated.add(new ClassDefinition(type, Files.readAllBytes(file)));
            }
            instrumentation.redefineClasses(mutated.toArray(ClassDefinition[]::new));
            OUT.println("\n" + SWAPPED);
        } catch (ClassNotFoundException | UnsupportedOperationException _) {
            ORIGINALS.clear(); // The mutant adds or removes a class, a field or a method, such as a lambda.
        }
    }
}
