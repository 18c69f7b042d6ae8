package io.zab.benchmarks.support;

import io.zab.benchmarks.load.Waits;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Compiles C sources from this module's resources. */
public final class NativeCompiler {
    private static final String NEEDS =
            "The model needs 64-bit Linux and a C compiler named cc, such as Debian's gcc with libc6-dev";

    private final Path folder;

    /** Copies the sources from the package of {@code owner} into an empty directory, from which programs may run. */
    public NativeCompiler(Path directory, Class<?> owner, String... sources) throws IOException {
        folder = directory.toAbsolutePath();
        for (String source : sources) {
            try (InputStream in = Objects.requireNonNull(owner.getResourceAsStream(source))) {
                Files.copy(in, folder.resolve(source));
            }
        }
    }

    /** Runs the compiler, and returns the file that it has written. */
    public Path compile(String output, String... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of("cc", "-O2", "-pthread", "-o", output));
        command.addAll(List.of(arguments));
        Path log = folder.resolve("cc.log");
        Process compiler;
        try {
            compiler = new ProcessBuilder(command)
                    .directory(folder.toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(log.toFile())
                    .start();
        } catch (IOException e) {
            throw new IOException(NEEDS, e);
        }
        try {
            if (Waits.get(compiler.onExit()).exitValue() != 0) {
                throw new IOException(NEEDS + ". The compiler failed: " + Files.readString(log));
            }
        } finally {
            compiler.destroyForcibly();
        }
        return folder.resolve(output);
    }
}
