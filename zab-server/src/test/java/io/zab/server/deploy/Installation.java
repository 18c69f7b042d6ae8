package io.zab.server.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.zab.server.ChildJvm;
import io.zab.server.Main;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The archive's layout, with its {@code bin} on the PATH. Tests run before packaging, so the jar points to their class path. */
final class Installation implements AutoCloseable {
    final Path home;
    private final Path directory;
    private final List<Process> started = new ArrayList<>();

    record Run(Process process, Path log) {
        String output() {
            return contentOf(log.toFile());
        }

        String expect(int status) throws InterruptedException {
            assertThat(process.waitFor(ChildJvm.DEADLINE.toSeconds(), TimeUnit.SECONDS))
                    .as(this::output)
                    .isTrue();
            assertThat(process.exitValue()).as(this::output).isEqualTo(status);
            return output();
        }
    }

    Installation(Path directory) throws IOException {
        this.directory = directory;
        home = directory.resolve("zab home");
        Path source = Path.of("src/dist");
        try (Stream<Path> files = Files.walk(source)) {
            for (Path file : files.toList()) {
                Files.copy(file, home.resolve(source.relativize(file)), StandardCopyOption.COPY_ATTRIBUTES);
            }
        }
        Manifest manifest = new Manifest();
        Attributes attributes = manifest.getMainAttributes();
        attributes.put(Attributes.Name.MANIFEST_VERSION, "1.0");
        attributes.put(Attributes.Name.MAIN_CLASS, Main.class.getName());
        attributes.put(
                Attributes.Name.CLASS_PATH,
                Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                        .map(entry -> Path.of(entry).toUri().toString())
                        .collect(Collectors.joining(" ")));
        Path jar = Files.createDirectory(home.resolve("lib")).resolve("zab-server.jar");
        new JarOutputStream(Files.newOutputStream(jar), manifest).close();
    }

    /** Skips the test if a program is not on the PATH, or fails it if {@code zab.tools.required} is true. */
    static void require(String... programs) {
        for (String program : programs) {
            boolean found = Stream.of(System.getenv("PATH").split(File.pathSeparator))
                    .anyMatch(folder -> Files.isExecutable(Path.of(folder, program)));
            String missing = program + " must be on the PATH. '.ci/full shipped' installs it";
            assertThat(found || !Boolean.getBoolean("zab.tools.required"))
                    .as(missing)
                    .isTrue();
            assumeTrue(found, missing);
        }
    }

    /** Runs a bash script, checks its exit status, and returns stdout and stderr. */
    String sh(int status, String script) throws IOException, InterruptedException {
        return start(Map.of(), List.of("bash", "-c", script)).expect(status);
    }

    Run start(Map<String, String> variables, List<String> command) throws IOException {
        Path log = directory.resolve(started.size() + ".log");
        // Unlike ProcessBuilder, env searches the child's PATH.
        ProcessBuilder builder = new ProcessBuilder(
                Stream.concat(Stream.of("env"), command.stream()).toList());
        Map<String, String> environment = builder.environment();
        environment.clear();
        environment.put("PATH", home.resolve("bin") + ":" + System.getenv("PATH"));
        environment.put("JAVA_HOME", System.getProperty("java.home"));
        environment.put("JDK_JAVA_OPTIONS", "-Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1");
        environment.putAll(variables);
        Process process = builder.directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        started.add(process);
        return new Run(process, log);
    }

    @Override
    public void close() {
        for (Process process : started) {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly()
                    .onExit()
                    .orTimeout(ChildJvm.DEADLINE.toSeconds(), TimeUnit.SECONDS)
                    .join();
        }
    }
}
