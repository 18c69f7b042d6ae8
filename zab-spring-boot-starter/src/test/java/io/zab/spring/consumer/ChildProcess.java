package io.zab.spring.consumer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.spring.Contexts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A process that writes its output to a file in its working directory. Closing kills it. */
final class ChildProcess implements AutoCloseable {
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private static final List<String> QUICK_START = List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC");

    /** Long enough for Maven to download three versions of Spring Boot. */
    private static final long EXIT_MINUTES = 15;

    private final Process process;
    private final Path log;

    ChildProcess(Path directory, List<String> command) throws IOException {
        this(directory, Map.of(), command);
    }

    private ChildProcess(Path directory, Map<String, String> variables, List<String> command) throws IOException {
        log = Files.createTempFile(directory, "output", ".log");
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().merge("MAVEN_OPTS", QUICK_START.get(0), (given, added) -> given + " " + added);
        builder.environment().putAll(variables);
        process = builder.start();
    }

    static ChildProcess java(Path directory, String... arguments) throws IOException {
        return java(directory, Map.of(), arguments);
    }

    static ChildProcess java(Path directory, Map<String, String> variables, String... arguments) throws IOException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(QUICK_START);
        command.add("-Xmx256m");
        command.addAll(List.of(arguments));
        return new ChildProcess(directory, variables, command);
    }

    /** Runs the Maven that runs this test, and requires that it succeeds. */
    static void maven(Path directory, Path repository, String... arguments) throws Exception {
        String home = System.getProperty("maven.home");
        List<String> command = new ArrayList<>();
        command.add(home == null ? "mvn" : Path.of(home, "bin", "mvn").toString());
        command.addAll(List.of("-B", "-q", "-Dmaven.repo.local=" + repository));
        command.addAll(List.of(arguments));
        try (ChildProcess maven = new ChildProcess(directory, command)) {
            maven.awaitExit(0);
        }
    }

    long pid() {
        return process.pid();
    }

    void requireAlive() throws IOException {
        if (!process.isAlive()) {
            throw new AssertionError("The process has ended:\n" + output());
        }
    }

    String output() throws IOException {
        return new String(Files.readAllBytes(log), UTF_8);
    }

    void awaitOutput(String text) throws Exception {
        try {
            Contexts.await("the process prints: " + text, () -> !process.isAlive() || output().contains(text));
        } finally {
            assertThat(output()).contains(text);
        }
    }

    /** Returns the output. */
    String awaitExit(int status) throws Exception {
        boolean ended = process.waitFor(EXIT_MINUTES, TimeUnit.MINUTES);
        assertThat(ended).as("the process has ended:%n%s", output()).isTrue();
        assertThat(process.exitValue()).as("exit status after:%n%s", output()).isEqualTo(status);
        return output();
    }

    /** Sends a line to the standard input. */
    void type(String line) throws IOException {
        process.outputWriter().append(line).append('\n').flush();
    }

    /** Sends SIGTERM. */
    void terminate() {
        process.destroy();
    }

    /** Waits until a web application has started, and returns its port. */
    int port() throws Exception {
        awaitOutput("(process running for");
        Matcher port = Pattern.compile("Tomcat started on port (\\d+)").matcher(output());
        if (!port.find()) {
            throw new AssertionError("No port in:\n" + output());
        }
        return Integer.parseInt(port.group(1));
    }

    /** Sends a request to a web application. An empty body has no content type. */
    HttpResponse<String> send(String method, String path, String json) throws Exception {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port() + path))
                .method(method, HttpRequest.BodyPublishers.ofString(json))
                .timeout(Contexts.DEADLINE);
        if (!json.isEmpty()) {
            request.header("Content-Type", "application/json");
        }
        return HTTP.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    @Override
    public void close() {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly().onExit().orTimeout(1, TimeUnit.MINUTES).join();
    }
}
