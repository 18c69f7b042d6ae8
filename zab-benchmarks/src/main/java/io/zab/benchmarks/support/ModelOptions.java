package io.zab.benchmarks.support;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/** The options of the commands that run their voters on modelled disks or networks. */
public final class ModelOptions {
    @Option(
            names = "--jvm-option",
            paramLabel = "OPTION",
            showDefaultValue = CommandLine.Help.Visibility.NEVER,
            description = "An option for every measured JVM, after -Xms512m -Xmx512m. May be repeated.")
    private List<String> jvmOptions = new ArrayList<>();

    @Option(names = "--dir", description = "Directory for temporary data, best on a memory file system.")
    private Path directory = Path.of("/dev/shm");

    /** Returns the options of a measured JVM. */
    public List<String> jvmOptions() {
        return Stream.concat(Stream.of("-Xms512m", "-Xmx512m"), jvmOptions.stream())
                .toList();
    }

    /** Returns the directory for the voters' files. */
    public DataDirectory data(CommandLine commandLine) {
        return new DataDirectory(commandLine, "--dir", directory);
    }

    /** Returns the directory for the compiled model, because a memory file system often forbids programs. */
    public DataDirectory programs(CommandLine commandLine) {
        return new DataDirectory(commandLine, "java.io.tmpdir", Path.of(System.getProperty("java.io.tmpdir")));
    }
}
