package io.zab.sqlite;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import java.io.File;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;
import org.sqlite.JDBC;
import org.sqlite.SQLiteJDBCLoader;

class DriverVersionTest {
    @Test
    void onlyDriversAfterTheSupportedOnesAreTooNew() {
        assertThat(List.of("3.56.0.0", "3.100.1.0", "4.0.0.0-SNAPSHOT")).allMatch(DriverVersion::isTooNew);
        assertThat(List.of(SQLiteJDBCLoader.getVersion(), "3.49.1.0", "3.55.0.0", "unknown", ""))
                .noneMatch(DriverVersion::isTooNew);
    }

    @Test
    @Tag("integration")
    void driverWithoutAnInternalFieldIsRefusedByName(@TempDir Path root) throws Exception {
        assertThat(construct(root, newerDriver(root, "batchQueryCount", "batchQueryTotal")))
                .contains("IllegalStateException: zab-sqlite does not run on sqlite-jdbc 3.99.0.0")
                .contains("batchQueryCount", "3.49 to 3.55");
    }

    @Test
    @Tag("integration")
    void newerDriverThatLinksGetsAWarning(@TempDir Path root) throws Exception {
        assertThat(construct(root, newerDriver(root, "batchQueryCount", "batchQueryCount")))
                .contains("WARN", "not tested with sqlite-jdbc 3.99.0.0", "constructor: null");
    }

    @Test
    @Tag("integration")
    void missingNativeLibraryIsNotBlamedOnTheVersion(@TempDir Path root) throws Exception {
        assertThat(construct(root, root, "-Dorg.sqlite.osinfo.architecture=unknown"))
                .contains("SQLite cannot check the scripts: Error opening connection")
                .doesNotContain("does not run on");
    }

    /** Breaks the module's references to the driver one at a time, as if the driver had lost that member. */
    @Test
    @Tag("integration")
    void eachMissingMemberOfTheDriverIsRefused() throws Exception {
        DriverReferences references = new DriverReferences();
        assertThat(references.members()).hasSizeGreaterThan(40);
        assertThat(references.checkWithout("")).isNull();

        assertThat(references.members())
                .filteredOn(member ->
                        !String.valueOf(references.checkWithout(member)).contains("does not run on sqlite-jdbc"))
                .isEmpty();
    }

    /** Returns the output of a process that constructs a state machine. */
    private static String construct(Path root, Path classes, String... options) throws Exception {
        Path output = root.resolve("output");
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                classes + File.pathSeparator + System.getProperty("java.class.path")));
        command.addAll(List.of(options));
        command.add(Application.class.getName());
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(process.waitFor(2, TimeUnit.MINUTES)).isTrue();
        } finally {
            process.destroyForcibly();
        }
        return Files.readString(output, ISO_8859_1);
    }

    /** Returns the driver's classes with a later version and one member renamed. */
    private static Path newerDriver(Path root, String member, String renamed) throws Exception {
        Path classes = root.resolve("driver");
        Path jar = Path.of(
                JDBC.class.getProtectionDomain().getCodeSource().getLocation().toURI());
        try (var zip = FileSystems.newFileSystem(jar);
                var files = Files.walk(zip.getPath("org"))) {
            for (Path file :
                    files.filter(each -> each.toString().endsWith(".class")).toList()) {
                Path copy = classes.resolve(file.toString());
                Files.createDirectories(copy.getParent());
                Files.writeString(copy, Files.readString(file, ISO_8859_1).replace(member, renamed), ISO_8859_1);
            }
        }
        Path metadata = Files.createDirectories(classes.resolve("META-INF/maven/org.xerial/sqlite-jdbc"));
        Files.writeString(metadata.resolve("pom.properties"), "version=3.99.0.0");
        return classes;
    }

    static final class Application {
        private Application() {}

        public static void main(String[] args) {
            ((Logger) LoggerFactory.getLogger(SqliteStateMachine.class)).setLevel(Level.WARN);
            System.out.println("constructor: " + catchThrowable(() -> new SqlMachine(Scripts.of(""))));
        }
    }
}
