package io.zab.http.internal.port;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the port does to the process of an application. */
@Tag("integration")
class HostProcessTest {
    @TempDir
    Path directory;

    /** Starts a node with the given address, which may be empty, lets its state machine fail, and returns without closing it. */
    public static void main(String[] args) throws Exception {
        Application app = new Application(Path.of(args[0])).withTokens().set("zab.http.address", args[1]);
        app.start().crash();
        System.out.println("the host has outlived its node");
    }

    private String run(String address) throws Exception {
        Path log = directory.resolve("log");
        Process host = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-Xlog:class+load:file=classes",
                        "-Dlogback.configurationFile=logback-port.xml",
                        "-cp",
                        System.getProperty("java.class.path"),
                        HostProcessTest.class.getName(),
                        directory.toString(),
                        address)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            assertThat(host.waitFor(120, SECONDS)).as("the process ends").isTrue();
        } finally {
            host.destroyForcibly();
        }
        assertThat(Files.readString(log)).contains("the host has outlived its node");
        assertThat(host.exitValue()).isZero();
        return Files.readString(directory.resolve("classes"));
    }

    @Test
    void openPortNeitherEndsTheHostNorKeepsItAlive() throws Exception {
        assertThat(run("0").lines()).anyMatch(line -> line.contains(" org.eclipse.jetty."));
    }

    @Test
    void withoutAnAddressNoClassOfThePortOrItsLibrariesLoads() throws Exception {
        assertThat(run("").lines().filter(line -> !line.contains("test-classes") && !line.contains("$$Lambda")))
                .anyMatch(line -> line.contains(" io.zab.embedded.Zab "))
                .filteredOn(line ->
                        line.matches(".*] (io.zab.http|io.zab.micrometer|org.eclipse|io.micrometer|tools.jackson).*"))
                .isEmpty();
    }
}
