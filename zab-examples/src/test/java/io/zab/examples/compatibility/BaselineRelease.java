package io.zab.examples.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Gives tests the release named in {@code compatibility/baseline.properties}. Such tests belong to the long tier. */
public final class BaselineRelease {
    private static final Path ROOT = Path.of("").toAbsolutePath().getParent();

    /** Exit status of the build script if the checkout lacks the baseline commit. */
    private static final int NO_HISTORY = 3;

    private static final long BUILD_MINUTES = 10;

    private BaselineRelease() {}

    /**
     * Returns the runnable example jar of the baseline release, which contains all of its modules.
     *
     * <p>The first call builds the jar from git history and caches it under {@code target/baseline}; call it outside
     * of a short test timeout. Without the history the calling test is skipped, unless the system property
     * {@code zab.baseline.jar} names a jar to use instead.
     */
    public static synchronized Path exampleJar() throws IOException, InterruptedException {
        String given = System.getProperty("zab.baseline.jar");
        Path jar = given == null ? build().resolve("zab-examples.jar") : ROOT.resolve(given);
        assertThat(jar).isRegularFile();
        return jar;
    }

    private static Path build() throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("bash", "compatibility/build-baseline.sh"));
        // Set by Surefire. The nested build uses the same Maven repository as the outer one.
        String repository = System.getProperty("localRepository");
        if (repository != null) {
            command.add("-Dmaven.repo.local=" + repository);
        }
        Path target = Files.createDirectories(Path.of("target"));
        Path output = Files.createTempFile(target, "build-baseline", ".out");
        Path log = Files.createTempFile(target, "build-baseline", ".log");
        Process process = new ProcessBuilder(command)
                .directory(ROOT.toFile())
                .redirectOutput(output.toFile())
                .redirectError(log.toFile())
                .start();
        try {
            assertThat(process.waitFor(BUILD_MINUTES, TimeUnit.MINUTES))
                    .as("the baseline build ends within %d minutes; see %s", BUILD_MINUTES, log.toAbsolutePath())
                    .isTrue();
        } finally {
            if (process.isAlive()) {
                process.descendants().forEach(ProcessHandle::destroy);
                process.destroy();
            }
        }
        String errors = Files.readString(log);
        assumeTrue(process.exitValue() != NO_HISTORY, errors);
        assertThat(process.exitValue())
                .as("exit status of the baseline build:%n%s", errors)
                .isZero();
        return Path.of(Files.readString(output).strip());
    }
}
