package example.cache;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Scanner;
import java.util.TreeMap;

/** Runs three nodes as processes, and passes typed lines to them. An argument replaces their addresses. */
public final class LocalCluster {
    private static final String USAGE =
            "Type a node's id (1 to 3) and then: put KEY VALUE SECONDS, get KEY, remove KEY, kill or start";

    private final Map<String, Process> nodes = new TreeMap<>();
    private final String peers;

    private LocalCluster(String peers) {
        this.peers = peers;
    }

    public static void main(String[] args) throws Exception {
        var cluster =
                new LocalCluster(args.length > 0 ? args[0] : "1=127.0.0.1:7401,2=127.0.0.1:7402,3=127.0.0.1:7403");
        Runtime.getRuntime()
                .addShutdownHook(
                        new Thread(() -> ProcessHandle.current().children().forEach(ProcessHandle::destroy)));
        System.out.println(USAGE);
        for (int id = 1; id <= 3; id++) {
            cluster.start(String.valueOf(id));
        }
        for (Scanner input = new Scanner(System.in); input.hasNextLine(); ) {
            cluster.execute(input.nextLine());
        }
        cluster.stop();
    }

    private void start(String id) throws IOException {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        String classPath = System.getProperty("java.class.path");
        Process node = new ProcessBuilder(java, "-cp", classPath, CacheNode.class.getName(), id, peers)
                .redirectErrorStream(true)
                .start();
        nodes.put(id, node);
        new Thread(() -> {
                    try {
                        node.inputReader().lines().forEach(line -> System.out.println("node " + id + ": " + line));
                    } catch (UncheckedIOException _) {
                        // Killing a process may close its output.
                    }
                    System.out.println("node " + id + " has ended");
                })
                .start();
    }

    private void execute(String line) throws IOException, InterruptedException {
        String[] words = line.strip().split("\\s+", 2);
        Process node = nodes.get(words[0]);
        if (node == null || words.length < 2) {
            System.out.println(USAGE);
        } else if (words[1].equals("kill")) {
            node.destroyForcibly().waitFor();
        } else if (words[1].equals("start") && !node.isAlive()) {
            start(words[0]);
        } else if (node.isAlive()) {
            node.outputWriter().append(words[1]).append('\n').flush();
        } else {
            System.out.println("node " + words[0] + " is down");
        }
    }

    /** A node ends when it has answered all of its input. */
    private void stop() throws IOException {
        for (Process node : nodes.values()) {
            node.getOutputStream().close();
        }
    }
}
