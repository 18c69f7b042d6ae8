package io.zab.examples.docs;

import static io.zab.examples.docs.SeatsProcesses.CLASS_PATH;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs the production page's script on jars, as a lone voter, with and without the operator's class-data archive. */
@Tag("long")
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ClassArchiveTest extends ProductionPage {
    private static final int SIGTERM_STATUS = 143;
    private static final Path OPERATE = Path.of("../docs/operate/operate.md");
    private static final Path TRAINING_RUN = Path.of("../samples/plain/src/main/java/example/plain/TrainingRun.java");

    private String archiveOption = "";

    @BeforeEach
    void packageTheService() throws IOException {
        Path dependencies = Files.createDirectories(directory.resolve("target/dependency"));
        String[] entries = CLASS_PATH.split(File.pathSeparator, -1);
        for (int i = 0; i < entries.length; i++) {
            Path entry = Path.of(entries[i]).toAbsolutePath();
            if (Files.isRegularFile(entry)) {
                Files.createSymbolicLink(dependencies.resolve(i + ".jar"), entry);
            } else if (Files.isDirectory(entry) && entry.endsWith("classes")) {
                pack(entry, dependencies.resolve(i + ".jar"));
            }
        }
        Path tracer = Files.writeString(
                directory.resolve("Tracer.java"),
                "public class Tracer { public static void premain(String options) { IO.println(\"tracing\"); } }");
        Path manifest = Files.writeString(directory.resolve("manifest"), "Premain-Class: Tracer\n");
        Path classes = directory.resolve("classes");
        tool("javac", "-proc:none", "-cp", CLASS_PATH, "-d", classes, TRAINING_RUN, tracer);
        tool("jar", "-cfm", directory.resolve("tracer.jar"), manifest, "-C", classes, "Tracer.class");
        pack(classes, directory.resolve("target/seats-1.jar"));
        editSettings("ZAB_JOIN_ONLY=true", "");
        editSettings(",2=.*", "");
        editSettings(
                "# seats.env", "JAVA_TOOL_OPTIONS='-javaagent:tracer.jar -XX:StartFlightRecording=filename=node.jfr'");
    }

    /** JUnit would warn about each link. */
    @AfterEach
    void removeTheLinks() throws Exception {
        run("rm -r target/dependency");
    }

    @Override
    String nodeScript() throws IOException {
        return block("# node.sh");
    }

    @Override
    String launcher(int id) {
        return super.launcher(id) + " -Xlog:class+load:file=loaded::filecount=0 " + archiveOption;
    }

    @Test
    void scriptRunsBesideAnAgentAndFlightRecorder() throws Exception {
        assertServesAndRecords(".jar");
    }

    @Test
    void archiveIsUsedBesideAnAgentAndFlightRecorder() throws Exception {
        run(block(OPERATE, "java -XX:ArchiveClassesAtExit")
                .replaceFirst("^java", Matcher.quoteReplacement(super.launcher(1))));
        archiveOption = Files.readString(OPERATE).replaceFirst("(?s).*`(-XX:SharedArchiveFile=.*?)`.*", "$1");

        assertServesAndRecords("shared objects file");

        // A build with clean removes the archive.
        run("rm -f target/classes.jsa node.jfr");
        assertServesAndRecords(".jar");
    }

    private void assertServesAndRecords(String sourceOfClasses) throws Exception {
        startReady(1);
        await("the booking", () -> send(1, "PUT", "/seats/A1/ann").body().equals("booked\n"));
        stop(1);

        assertThat(processes.nodes.get(1).exitValue()).as(run("tail 1.log")).isEqualTo(SIGTERM_STATUS);
        assertThat(run("grep -h ' io.zab.embedded.Zab source: ' loaded")).contains(sourceOfClasses);
        assertThat(directory.resolve("1.log")).content().contains("tracing");
        try (RecordingFile recording = new RecordingFile(directory.resolve("node.jfr"))) {
            assertThat(recording.hasMoreEvents()).isTrue();
        }
    }

    private static void pack(Path classes, Path jar) {
        tool("jar", "-c0f", jar, "-C", classes, ".");
    }

    private static void tool(String name, Object... arguments) {
        String[] words = Stream.of(arguments).map(String::valueOf).toArray(String[]::new);
        assertThat(ToolProvider.findFirst(name).orElseThrow().run(System.out, System.err, words))
                .isZero();
    }
}
