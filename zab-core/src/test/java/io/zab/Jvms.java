package io.zab;

import java.nio.file.Path;
import java.util.List;

/** Runs programs in new JVMs with the tests' class path. */
public final class Jvms {
    private Jvms() {}

    public static ProcessBuilder builder(List<String> flags, Class<?> program, String... arguments) {
        var builder = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString());
        builder.command().addAll(flags);
        builder.command().addAll(List.of("-cp", System.getProperty("java.class.path"), program.getName()));
        builder.command().addAll(List.of(arguments));
        return builder;
    }
}
