package io.zab.server.cli;

import io.zab.NodeListener;
import io.zab.Reason;
import io.zab.Role;
import io.zab.RoleChange;
import io.zab.concurrent.LogQueue;
import io.zab.http.internal.json.Json;
import io.zab.server.program.ExitStatus;
import io.zab.server.program.Terminal;
import io.zab.zookeeper.ZkServer;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** Prints the events of a command's node. Thread-safe. */
final class NodeEvents implements NodeListener {
    private static final DateTimeFormatter CLOCK =
            DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss.SSSXXX").withZone(ZoneId.systemDefault());

    private final Terminal terminal;
    private final boolean json;
    private final IntConsumer exit;

    /** The lines that wait for the id. An observer that chooses its id has it only when {@code start()} returns. */
    private final List<IntFunction<String>> waiting = new ArrayList<>();

    private @Nullable Integer id;
    private volatile boolean dataUnusable;

    /**
     * Creates a listener.
     *
     * @param id the node's id, or null until {@link #started}
     * @param exit receives the exit status if the node fails
     */
    NodeEvents(Terminal terminal, boolean json, @Nullable Integer id, IntConsumer exit) {
        this.terminal = terminal;
        this.json = json;
        this.id = id;
        this.exit = exit;
    }

    synchronized void started(int nodeId) {
        id = nodeId;
        waiting.forEach(this::print);
        waiting.clear();
    }

    void listening(String cluster, InetSocketAddress address, boolean https) {
        String url = (https ? "https://" : "http://") + hostAndPort(address);
        print(node -> json
                ? Json.write(Json.object("id", node, "cluster", cluster, "http", url))
                : "node " + node + " of cluster " + cluster + " is listening at " + url);
    }

    void servingClients(String cluster, ZkServer server) {
        String plain = server.address().map(NodeEvents::hostAndPort).orElse(null);
        String secure = server.secureAddress().map(NodeEvents::hostAndPort).orElse(null);
        String where = secure == null ? plain : (plain == null ? "" : plain + ", and at ") + secure + " with TLS";
        print(node -> json
                ? Json.write(Json.object("id", node, "cluster", cluster, "clients", plain, "secureClients", secure))
                : "node " + node + " of cluster " + cluster + " accepts ZooKeeper clients at " + where);
    }

    void imported(Path file) {
        print(node -> json
                ? Json.write(Json.object("id", node, "imported", file.toString()))
                : "node " + node + " holds the import of " + Terminal.escape(file)
                        + "; later starts do not need --import");
    }

    private static String hostAndPort(InetSocketAddress address) {
        String host = address.getAddress().getHostAddress();
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + address.getPort();
    }

    @Override
    public void onRoleChange(RoleChange change) {
        dataUnusable |= change.reason() == Reason.ROLLED_BACK || change.reason() == Reason.STORAGE_FAILED;
        print(node -> json ? toJson(node, change) : toText(node, change));
    }

    private static String toJson(int node, RoleChange change) {
        return Json.write(Json.object(
                "at", change.at(),
                "id", node,
                "from", change.from(),
                "to", change.to(),
                "reason", change.reason(),
                "epoch", change.epoch(),
                "lastZxid", change.last()));
    }

    private static String toText(int node, RoleChange change) {
        String leader = change.to() == Role.FOLLOWING ? " node " + change.leader() : "";
        // A role has no epoch until a quorum has accepted one.
        String epoch = change.epoch() == 0 ? "" : ", epoch " + change.epoch();
        return CLOCK.format(change.at()) + " node " + node + ": " + change.from() + " -> " + change.to() + leader
                + epoch + ", last " + change.last() + ", " + change.reason()
                + (change.detail().isEmpty() ? "" : ": " + change.detail());
    }

    @Override
    public void onReady(boolean ready) {
        if (!json) {
            print(node -> "node " + node + (ready ? " serves requests" : " does not serve requests"));
        }
    }

    @Override
    public void onFatalError(@Nullable Throwable cause) {
        String text = cause == null ? "The node stopped for an unknown reason" : cause.getMessage();
        LogQueue.urgently(() -> terminal.err().println(text));
        exit.accept(dataUnusable ? ExitStatus.DATA_UNUSABLE : ExitStatus.FAILED);
    }

    private synchronized void print(IntFunction<String> line) {
        if (id == null) {
            waiting.add(line);
        } else {
            terminal.out().println(line.apply(id));
            terminal.out().flush();
        }
    }
}
