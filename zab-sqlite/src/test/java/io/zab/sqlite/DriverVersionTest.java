package io.zab.sqlite;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import java.io.File;
import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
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
        assertThat(List.of("3.55.0.0", "3.100.1.0", "4.0.0.0-SNAPSHOT")).allMatch(DriverVersion::isTooNew);
        assertThat(List.of(SQLiteJDBCLoader.getVersion(), "3.49.1.0", "3.54.1.0", "unknown", ""))
                .noneMatch(DriverVersion::isTooNew);
    }

    @Test
    @Tag("integration")
    void newerDriverIsNamedAtTheStartAndInEachError(@TempDir Path root) throws Exception {
        Path output = root.resolve("output");
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        newerDriver(root) + File.pathSeparator + System.getProperty("java.class.path"),
                        Application.class.getName(),
                        root.toString())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(process.waitFor(2, TimeUnit.MINUTES)).isTrue();
        } finally {
            process.destroyForcibly();
        }

        for (String source : List.of("WARN", "query: ", "command: ", "early use: ")) {
            assertThat(Files.readAllLines(output))
                    .anySatisfy(line -> assertThat(line).contains(source, "sqlite-jdbc 3.55.0.0", "3.49 to 3.54"));
        }
        assertThat(output).content().doesNotContain("disk and memory");
    }

    /** Returns the driver's classes without the field that 3.55 has removed. */
    private static Path newerDriver(Path root) throws Exception {
        Path classes = root.resolve("driver");
        Path jar = Path.of(
                JDBC.class.getProtectionDomain().getCodeSource().getLocation().toURI());
        try (var zip = FileSystems.newFileSystem(jar);
                var files = Files.walk(zip.getPath("org"))) {
            for (Path file :
                    files.filter(each -> each.toString().endsWith(".class")).toList()) {
                Path copy = classes.resolve(file.toString());
                Files.createDirectories(copy.getParent());
                Files.writeString(copy, Files.readString(file, ISO_8859_1).replace("colsMeta", "colsGone"), ISO_8859_1);
            }
        }
        Path metadata = Files.createDirectories(classes.resolve("META-INF/maven/org.xerial/sqlite-jdbc"));
        Files.writeString(metadata.resolve("pom.properties"), "version=3.55.0.0");
        return classes;
    }

    static final class Application {
        private Application() {}

        public static void main(String[] args) throws IOException {
            ((Logger) LoggerFactory.getLogger(SqliteStateMachine.class)).setLevel(Level.WARN);
            Sqlite.Query<Boolean> prepared =
                    sql -> sql.prepareStatement("SELECT 1").execute();
            try (var db = new DrivenDatabase(Path.of(args[0]), "")) {
                System.out.println("query: " + catchThrowable(() -> Sqlite.read(db.machine, prepared)));
                System.out.println("command: " + catchThrowable(() -> db.run(prepared)));
            }
            try (var db = new DrivenDatabase(Path.of(args[0]), "", "CREATE TABLE later (v)")) {
                Sqlite.Query<Boolean> early = sql -> sql.createStatement().execute("SELECT v FROM later");
                System.out.println("early use: " + catchThrowable(() -> db.run(early)));
            }
        }
    }
}
