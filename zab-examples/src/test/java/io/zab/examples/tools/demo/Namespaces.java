package io.zab.examples.tools.demo;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs each node in a network namespace with one link to the nodes' bridge and one to the clients' bridge. A node can
 * then be partitioned from its peers while clients still reach it. Needs Linux and root.
 *
 * <pre>
 *   this process ── 198.19.0.254 ──[ clients' bridge ]── 198.19.0.N ── node N ── 198.18.0.N ──[ nodes' bridge ]
 * </pre>
 */
final class Namespaces implements AutoCloseable {
    /** Thrown when this machine does not allow creating network namespaces or links. */
    static final class Missing extends Exception {
        private static final long serialVersionUID = 1;

        Missing(String message) {
            super(message);
        }
    }

    private final String name = "z" + ProcessHandle.current().pid() % 1_000_000;
    private final int count;

    private Namespaces(int count) {
        this.count = count;
    }

    /**
     * Creates the namespaces.
     *
     * @throws Missing with the first command that failed, after cleaning up
     */
    static Namespaces create(int count) throws Missing, InterruptedException {
        Namespaces namespaces = new Namespaces(count);
        try {
            namespaces.build();
            return namespaces;
        } catch (IOException e) {
            namespaces.close();
            throw new Missing(e.getMessage());
        }
    }

    private void build() throws IOException, InterruptedException {
        for (String network : List.of("n", "c")) {
            ip("link add " + bridge(network) + " type bridge");
            ip("link set " + bridge(network) + " up");
        }
        ip("addr add 198.19.0.254/24 dev " + bridge("c"));
        for (int id = 1; id <= count; id++) {
            ip("netns add " + namespace(id));
            ip("-n " + namespace(id) + " link set lo up");
            cable(id, "n", "198.18.0." + id);
            cable(id, "c", "198.19.0." + id);
        }
    }

    private void cable(int id, String network, String address) throws IOException, InterruptedException {
        ip("link add " + plug(network, id) + " type veth peer name " + network + "0 netns " + namespace(id));
        ip("link set " + plug(network, id) + " master " + bridge(network) + " up");
        ip("-n " + namespace(id) + " addr add " + address + "/24 dev " + network + "0");
        ip("-n " + namespace(id) + " link set " + network + "0 up");
    }

    /** Returns the address that node {@code id} uses for its peers. */
    String nodeHost(int id) {
        return "198.18.0." + id;
    }

    /** Returns the address at which this process reaches node {@code id}. */
    String clientHost(int id) {
        return "198.19.0." + id;
    }

    /** Returns a command prefix that runs a command in the namespace of node {@code id}. */
    List<String> wrapper(int id) {
        return List.of("ip", "netns", "exec", namespace(id));
    }

    /** Silently drops all packets between the node and its peers. */
    void unplug(int id) throws IOException, InterruptedException {
        ip("link set " + plug("n", id) + " nomaster");
    }

    void plugIn(int id) throws IOException, InterruptedException {
        ip("link set " + plug("n", id) + " master " + bridge("n"));
    }

    /** Limits what the node receives from its peers, with a queue of 50 ms. */
    void capReceiving(int id, int megabits) throws IOException, InterruptedException {
        run("tc", "qdisc replace dev " + plug("n", id) + " root tbf rate " + megabits + "mbit burst 128k latency 50ms");
    }

    /** Limits what the node sends to its peers, with a queue of 50 ms. */
    void capSending(int id, int megabits) throws IOException, InterruptedException {
        String limit = "tbf rate " + megabits + "mbit burst 128k latency 50ms";
        run("tc", "-n " + namespace(id) + " qdisc replace dev n0 root " + limit);
    }

    /** Deletes the namespaces. Stop the processes in them first. */
    @Override
    public void close() throws InterruptedException {
        for (int id = 1; id <= count; id++) {
            quietly("netns del " + namespace(id));
            quietly("link del " + plug("n", id));
            quietly("link del " + plug("c", id));
        }
        quietly("link del " + bridge("n"));
        quietly("link del " + bridge("c"));
    }

    private String namespace(int id) {
        return name + "-" + id;
    }

    private String bridge(String network) {
        return name + network;
    }

    private String plug(String network, int id) {
        return name + network + id;
    }

    /** Ignores failure, because the device may never have been created. */
    private static void quietly(String arguments) throws InterruptedException {
        try {
            ip(arguments);
        } catch (IOException _) {
            // Nothing to delete.
        }
    }

    private static void ip(String arguments) throws IOException, InterruptedException {
        run("ip", arguments);
    }

    private static void run(String program, String arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(program));
        command.addAll(List.of(arguments.split(" ")));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw new IOException(program + " " + arguments + ": " + said.trim());
        }
    }
}
