package io.zab.benchmarks.volume;

import io.zab.benchmarks.load.Waits;
import io.zab.benchmarks.support.NetworkDelay;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * The model's compiled parts. They replace calls of the C library, so that every system and SQLite run unchanged.
 *
 * @param library what a voter's process preloads
 * @param relay the program that delays connections
 */
record NativeModel(Path library, Path relay) {
    private static final String NEEDS =
            "The modelled volume needs 64-bit Linux and a C compiler named cc, such as Debian's gcc with libc6-dev";

    /** Compiles the sources in an empty directory, from which programs may run. */
    static NativeModel compile(Path directory) throws Exception {
        Path folder = directory.toAbsolutePath();
        for (String source : List.of("control.h", "volume.c", "redirect.c", "relay.c")) {
            try (InputStream in = Objects.requireNonNull(NativeModel.class.getResourceAsStream(source))) {
                Files.copy(in, folder.resolve(source));
            }
        }
        runCompiler(folder, "-shared", "-fPIC", "-o", "model.so", "volume.c", "redirect.c");
        runCompiler(folder, "-o", "relay", "relay.c");
        return new NativeModel(folder.resolve("model.so"), folder.resolve("relay"));
    }

    private static void runCompiler(Path folder, String... arguments) throws Exception {
        List<String> command =
                new ArrayList<>(List.of("cc", "-O2", "-pthread", "-DPORT_OFFSET=" + NetworkDelay.PORT_OFFSET));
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
    }
}
