package io.zab.server.program;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.server.ChildJvm;
import io.zab.server.Main;
import java.io.File;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

@Tag("integration")
class OutputEncodingTest {
    private static final String KEY = "Gr\u00F6\u00DFe";

    @TempDir
    Path directory;

    /** Writes to each kind of output. */
    static final class Printer {
        private Printer() {}

        public static void main(String[] args) {
            Main.runAndExit(terminal -> {
                terminal.out().println("result " + KEY);
                terminal.err().println("error " + KEY);
                LoggerFactory.getLogger("io.zab.audit").info("audit {}", KEY);
                return 0;
            });
        }
    }

    @Test
    void redirectedOutputIsUtf8WithoutALocale() throws Exception {
        assertThat(output(List.of())).contains("result " + KEY, "error " + KEY, "audit " + KEY);
    }

    @Test
    void auditFileIsUtf8WithoutALocale() throws Exception {
        output(List.of("-Dlogback.configurationFile=logback-files.xml", "-DZOO_LOG_DIR=" + directory));

        assertThat(directory.resolve("zookeeper_audit.log"))
                .content(StandardCharsets.UTF_8)
                .contains("audit " + KEY);
    }

    /** Runs the printer without the tests' own configuration of the log. */
    private String output(List<String> flags) throws Exception {
        String name = Printer.class.getName().replace('.', '/') + ".class";
        Files.createDirectories(directory.resolve(name).getParent());
        try (var bytes = Printer.class.getResourceAsStream("/" + name)) {
            Files.copy(bytes, directory.resolve(name));
        }
        String classPath = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .filter(entry -> !entry.endsWith("test-classes") && !entry.endsWith("-tests.jar"))
                .collect(Collectors.joining(File.pathSeparator, directory + File.pathSeparator, ""));
        List<String> ascii = Stream.of("file", "stdout", "stderr")
                .map(stream -> "-D" + stream + ".encoding=US-ASCII")
                .toList();
        Path log = directory.resolve("log");
        ChildJvm printer = new ChildJvm(
                Stream.concat(ascii.stream(), flags.stream()).toList(),
                classPath,
                Printer.class.getName(),
                List.of(),
                log,
                false);
        assertThat(printer.awaitExit()).as(printer::logTail).isZero();
        return Files.readString(log);
    }
}
