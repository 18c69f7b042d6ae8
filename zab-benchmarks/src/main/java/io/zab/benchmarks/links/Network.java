package io.zab.benchmarks.links;

import io.zab.benchmarks.load.Waits;
import io.zab.benchmarks.support.NativeCompiler;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Hosts in network namespaces, which reach only each other. A process of {@code switch.c} carries their packets, so the
 * kernel's TCP meets real loss and delay. The namespaces end with that process and those that run in them.
 */
final class Network implements AutoCloseable {
    private static final Path TUN = Path.of("/dev/net/tun");

    private final List<String> namespaces = new ArrayList<>();
    private final Process process;
    private final Writer requests;
    private final BufferedReader replies;

    /** Returns what this machine lacks to create a network, and what to do about it. */
    static Optional<String> missing() throws IOException {
        Path self = Path.of("/proc/self");
        if (!Files.exists(self.resolve("ns/net"))) {
            return Optional.of("This system has no network namespaces. Run on Linux");
        } else if (!Files.getAttribute(self, "unix:uid").equals(0)) {
            return Optional.of("Only root can create network namespaces. Run as root, for example with sudo");
        } else if (!Files.exists(TUN)) {
            return Optional.of(TUN + " is missing. Load the kernel module tun, or pass the device to the container");
        } else if (!isOnPath("nsenter")) {
            return Optional.of("nsenter is not on the PATH. Install util-linux");
        } else if (!isOnPath("cc")) {
            return Optional.of("cc is not on the PATH. Install a C compiler, such as Debian's gcc with libc6-dev");
        }
        return Optional.empty();
    }

    private static boolean isOnPath(String program) {
        return Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
                .anyMatch(folder -> Files.isExecutable(Path.of(folder, program)));
    }

    /** Compiles the switch in an empty directory, and returns the program. */
    static Path compileSwitch(Path directory) throws Exception {
        return new NativeCompiler(directory, Network.class, "switch.c").compile("switch", "switch.c");
    }

    /** Creates hosts with healthy links. They are numbered from 0. */
    Network(Path program, int hosts) throws Exception {
        process = new ProcessBuilder(program.toString(), String.valueOf(hosts))
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        requests = process.outputWriter(StandardCharsets.UTF_8);
        replies = process.inputReader(StandardCharsets.UTF_8);
        try {
            for (int host = 0; host < hosts; host++) {
                namespaces.add(receive("/proc/"));
            }
        } catch (Exception e) {
            close();
            throw e;
        }
    }

    private String receive(String expectedStart) throws Exception {
        String reply =
                Waits.get(Waits.inThread("switch-output", () -> Objects.toString(replies.readLine(), "has ended")));
        if (!reply.startsWith(expectedStart)) {
            throw new IOException("The network's switch " + reply
                    + ". In a container, it needs /dev/net/tun, CAP_SYS_ADMIN and CAP_NET_ADMIN");
        }
        return reply;
    }

    /** Returns the address at which the other hosts reach a host. */
    static String address(int host) {
        return "192.0.2." + (host + 1);
    }

    /** Returns the words before a command that run it on a host. */
    List<String> launcher(int host) {
        return List.of("nsenter", "--net=" + namespaces.get(host));
    }

    /** Replaces the behaviour of the link between two hosts. */
    void impair(int one, int other, Impairment impairment) throws Exception {
        configure(one, other, impairment);
        configure(other, one, impairment);
    }

    /** Replaces the behaviour of every link. */
    void impairAll(Impairment impairment) throws Exception {
        for (int one = 0; one < namespaces.size(); one++) {
            for (int other = 0; other < one; other++) {
                impair(one, other, impairment);
            }
        }
    }

    private void configure(int from, int to, Impairment impairment) throws Exception {
        requests.write(from + " " + to + " " + impairment.lossPercent() + " "
                + impairment.delay().toNanos() / 1_000 + " " + impairment.packetBytesMax() + " "
                + impairment.bytesPerSecond() + "\n");
        requests.flush();
        receive("ok");
    }

    @Override
    public void close() {
        process.destroyForcibly()
                .onExit()
                .orTimeout(Waits.LIMIT.toSeconds(), TimeUnit.SECONDS)
                .join();
    }
}
