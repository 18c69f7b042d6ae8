package io.zab.examples;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.zab.examples.tools.machine.FreePorts;
import io.zab.server.program.Terminal;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Lists the commands, HTTP routes and meters of the program on the class path.
 *
 * <p>{@code compatibility/update-baseline.sh} also runs it on a released version, so it uses no test library.
 */
public final class PublicNames implements AutoCloseable {
    private static final int TIMEOUT_MILLIS = 60_000;
    private static final Pattern COMMAND = Pattern.compile("(?m)^ {2}([a-z][a-z-]*)(?: {2,}|\\R {4,})\\S");
    private static final Pattern OPTION = Pattern.compile("(?m)^(?: {2}(-\\w), | {6})(--[\\w-]+(?:, --[\\w-]+)*)");
    private static final Pattern LISTENING = Pattern.compile("is listening at (http://\\S+)");
    /** The values of these labels depend on the cluster or the application. */
    private static final Pattern OPEN_LABEL =
            Pattern.compile("\\b(zab_cluster|zab_node|peer|name|queue|le)=\"[^\"]*\"");

    /** Stands for a second voter, without which the node has no meters for peers. */
    private final ServerSocket peer = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"));

    private final Process node;
    private final URI http;

    /** Starts {@code node}, or else {@code zookeeper serve}, in its own process. */
    PublicNames(Path data, boolean zookeeper) throws IOException {
        List<Integer> ports = FreePorts.find(3);
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        List<String> command = new ArrayList<>(List.of(java, "-XX:TieredStopAtLevel=1"));
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), Main.class.getName()));
        String own = "1=127.0.0.1:" + ports.get(1);
        String other = "2=127.0.0.1:" + peer.getLocalPort();
        if (zookeeper) {
            Files.writeString(Files.createDirectories(data).resolve("myid"), "1");
            List<String> lines = List.of(
                    "dataDir=" + data.toString().replace('\\', '/'),
                    "server." + own + ":3888;127.0.0.1:" + ports.get(2),
                    "server." + other + ":3888");
            command.addAll(List.of("zookeeper", "serve", "" + Files.write(data.resolve("zoo.cfg"), lines)));
        } else {
            command.addAll(List.of("node", "--id", "1", "--data", data.toString(), "--peers", own + "," + other));
        }
        command.addAll(List.of("--http", "" + ports.get(0), "--until-stdin-closes", "--log", "error"));
        node = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        http = node.inputReader(UTF_8)
                .lines()
                .map(LISTENING::matcher)
                .filter(Matcher::find)
                .map(line -> URI.create(line.group(1)))
                .findFirst()
                .orElseThrow(() -> new IOException("The node exited before it listened. See its error output"));
    }

    /** Takes a file with candidate paths, a data directory for the node, and the directory to write the lists to. */
    public static void main(String[] args) throws Exception {
        Path out = Path.of(args[2]);
        Files.write(out.resolve("commands.txt"), commands());
        for (String prefix : List.of("", "zookeeper-")) {
            try (PublicNames names = new PublicNames(Path.of(args[1], prefix + "data"), !prefix.isEmpty())) {
                Files.write(out.resolve(prefix + "routes.txt"), names.routes(Files.readAllLines(Path.of(args[0]))));
                Files.write(out.resolve(prefix + "meters.txt"), names.meters());
            }
        }
    }

    /** Returns each option that the help shows, after its command: {@code queue take --wait}. */
    static SortedSet<String> commands() {
        SortedSet<String> found = new TreeSet<>();
        addOptions("", found);
        return found;
    }

    private static void addOptions(String command, SortedSet<String> found) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        Main.run(new Terminal(new PrintStream(out, true, UTF_8), System.err), ("help " + command).split(" "));
        // On Windows, picocli colours the help whenever TERM names an xterm.
        String help = out.toString(UTF_8).replaceAll("\\e\\[[0-9;]*m", "");
        for (MatchResult option : OPTION.matcher(help).results().toList()) {
            Pattern.compile(", ").splitAsStream(option.group(2)).forEach(name -> found.add(command + name));
            if (option.group(1) != null) {
                found.add(command + option.group(1));
            }
        }
        COMMAND.matcher(help).results().forEach(each -> addOptions(command + each.group(1) + " ", found));
    }

    /** Returns the methods that the node serves at each path, as in {@code GET /kv/{key}}. The root is always asked. */
    SortedSet<String> routes(Collection<String> paths) throws IOException {
        SortedSet<String> candidates = new TreeSet<>(paths);
        candidates.add("/");
        SortedSet<String> found = new TreeSet<>();
        for (String path : candidates) {
            // No route supports this method, so the node executes nothing and lists the methods that it allows.
            HttpURLConnection response = request("TRACE", path.replaceAll("\\{\\w+}", "1"));
            if (response.getResponseCode() == HttpURLConnection.HTTP_BAD_METHOD) {
                for (String method : response.getHeaderField("Allow").split(", ")) {
                    found.add(method + " " + path);
                }
            }
            response.disconnect();
        }
        return found;
    }

    /** Returns each series of {@code /metrics} with its labels. */
    SortedSet<String> meters() throws IOException {
        SortedSet<String> found = new TreeSet<>();
        String scrape;
        try (InputStream in = request("GET", "/metrics").getInputStream()) {
            scrape = new String(in.readAllBytes(), UTF_8);
        }
        for (String line : scrape.lines().toList()) {
            // The JVM's series depend on its garbage collector.
            if (!line.startsWith("#") && !line.startsWith("jvm_")) {
                found.add(OPEN_LABEL
                        .matcher(line.substring(0, line.lastIndexOf(' ')))
                        .replaceAll("$1"));
            }
        }
        return found;
    }

    private HttpURLConnection request(String method, String path) throws IOException {
        HttpURLConnection connection =
                (HttpURLConnection) http.resolve(path).toURL().openConnection();
        connection.setRequestMethod(method);
        connection.setReadTimeout(TIMEOUT_MILLIS);
        return connection;
    }

    @Override
    public void close() throws IOException, InterruptedException {
        try (peer) {
            node.destroyForcibly().waitFor();
        }
    }
}
