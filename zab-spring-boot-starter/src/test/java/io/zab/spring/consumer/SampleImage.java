package io.zab.spring.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.springframework.util.FileSystemUtils;

/** Follows a sample's Dockerfile without a container. A folder stands for the image's working directory. */
record SampleImage(Path folder, List<String> entryPoint) {
    private static final String JAVA = "java() { \"$JAVA_HOME/bin/java\" -XX:TieredStopAtLevel=1 \"$@\"; }; ";

    /** Runs the instructions COPY and RUN on a built project, after an edit of the Dockerfile. */
    static SampleImage build(String sample, Path project, Path folder, UnaryOperator<String> edit) throws Exception {
        String dockerfile = edit.apply(Files.readString(Path.of("../samples", sample, "Dockerfile")));
        Files.createDirectory(folder);
        for (String line : dockerfile.replace("\\\n", "").lines().toList()) {
            String[] words = line.split(" ", 2);
            if (words[0].equals("COPY")) {
                String[] paths = words[1].split(" ", 2);
                FileSystemUtils.copyRecursively(project.resolve(paths[0]), folder.resolve(paths[1]));
            } else if (words[0].equals("RUN")) {
                try (ChildProcess step = new ChildProcess(folder, List.of("sh", "-c", JAVA + words[1]))) {
                    step.awaitExit(0);
                }
            }
        }
        String arguments = dockerfile.replaceFirst("(?s).*ENTRYPOINT \\[\"java\", \"(.*)\"].*", "$1");
        return new SampleImage(folder, List.of(arguments.split("\", \"", -1)));
    }

    /** Starts the entry point, which also logs the source of each class. */
    ChildProcess start(Map<String, String> variables) throws IOException {
        Stream<String> arguments = Stream.concat(Stream.of("-Xlog:class+load"), entryPoint.stream());
        return ChildProcess.java(folder, variables, arguments.toArray(String[]::new));
    }

    static void assertArchived(ChildProcess process, Class<?>... types) throws IOException {
        List<String> lines = process.output().lines().toList();
        for (Class<?> type : types) {
            assertThat(lines)
                    .filteredOn(line -> line.contains(" " + type.getName() + " source: "))
                    .singleElement()
                    .asString()
                    .contains("shared objects file");
        }
    }
}
