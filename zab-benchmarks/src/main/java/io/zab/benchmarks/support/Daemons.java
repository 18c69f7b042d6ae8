package io.zab.benchmarks.support;

import io.zab.benchmarks.cluster.Loopback;
import io.zab.benchmarks.load.Waits;
import java.io.File;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Server processes from the system's packages. They end with this JVM, even if it is killed. */
public final class Daemons implements AutoCloseable {
    /**
     * Becomes the program in its arguments, and kills it at the end of stdin. The program stays in this session, because
     * Linux may give each session its own share of the CPU, which would favour it over zab's servers.
     */
    private static final String SUPERVISOR = "exec 3<&0; (read -r line <&3; kill -9 $$) & exec \"$@\" </dev/null 3<&-";

    private static final int LOG_LINES = 20;

    private record Daemon(Process process, Path log) {
        IOException failure(String event) throws IOException {
            List<String> lines = Files.readAllLines(log, StandardCharsets.ISO_8859_1);
            return new IOException(event + ". Its " + log.getFileName() + " ends with:\n"
                    + String.join("\n", lines.subList(Math.max(0, lines.size() - LOG_LINES), lines.size())));
        }
    }

    private final Path directory;
    private final List<Daemon> started = new ArrayList<>();

    public Daemons(Path directory) {
        this.directory = directory.toAbsolutePath();
    }

    /** Returns whether a program is on the PATH, or at its absolute path. */
    public static boolean isInstalled(String program) {
        return Stream.of(path().split(File.pathSeparator, -1))
                .anyMatch(folder -> Files.isExecutable(Path.of(folder).resolve(program)));
    }

    private static String path() {
        return System.getenv().getOrDefault("PATH", "");
    }

    /** Starts a program. It inherits only the PATH, so that no variable points it to a real cluster. */
    public Process start(String name, Map<String, String> variables, String... command) throws IOException {
        Daemon daemon = launch(
                name,
                variables,
                Stream.concat(Stream.of("sh", "-c", SUPERVISOR, name), Stream.of(command))
                        .toList());
        started.add(daemon);
        return daemon.process();
    }

    /** Runs a short program in the same environment, and fails with the end of its output unless it succeeds. */
    public void run(String name, String... command) throws Exception {
        Daemon tool = launch(name, Map.of(), List.of(command));
        try {
            if (Waits.get(tool.process().onExit()).exitValue() != 0) {
                throw tool.failure("A program has failed");
            }
        } finally {
            tool.process().destroyForcibly();
        }
    }

    private Daemon launch(String name, Map<String, String> variables, List<String> command) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().clear();
        builder.environment().putAll(Map.of("PATH", path(), "HOME", directory.toString(), "LANG", "C.UTF-8"));
        builder.environment().putAll(variables);
        Path log = directory.resolve(name + ".log");
        builder.directory(directory.toFile()).redirectErrorStream(true).redirectOutput(log.toFile());
        return new Daemon(builder.start(), log);
    }

    /** Waits until a loopback port accepts connections. Fails with the end of a process's output if it has ended. */
    public void awaitPort(int port) throws Exception {
        Waits.until("port " + port + " accepts connections", () -> {
            for (Daemon daemon : started) {
                if (!daemon.process().isAlive()) {
                    throw daemon.failure("A server has ended");
                }
            }
            try (Socket socket = new Socket(Loopback.HOST, port)) {
                return socket.isConnected();
            } catch (IOException _) {
                return false;
            }
        });
    }

    /** Kills the processes, and waits for their end. */
    @Override
    public void close() throws IOException {
        for (Daemon daemon : started) {
            daemon.process().getOutputStream().close();
        }
        started.forEach(daemon -> daemon.process()
                .onExit()
                .orTimeout(Waits.LIMIT.toSeconds(), TimeUnit.SECONDS)
                .join());
    }
}
