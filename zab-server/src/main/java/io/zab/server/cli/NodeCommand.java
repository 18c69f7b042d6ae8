package io.zab.server.cli;

import io.zab.Timeouts;
import io.zab.ZabNode;
import io.zab.micrometer.TlsMetrics;
import io.zab.recipes.Coordination;
import io.zab.recipes.CoordinationOptions;
import io.zab.server.access.ApiSecurity;
import io.zab.server.admin.AdminGuard;
import io.zab.server.admin.BackupRoute;
import io.zab.server.admin.HealthRoutes;
import io.zab.server.admin.LeaderRoute;
import io.zab.server.admin.MembersRoute;
import io.zab.server.admin.MetricsRoute;
import io.zab.server.admin.StatusRoute;
import io.zab.server.http.HttpServer;
import io.zab.server.http.Routes;
import io.zab.server.kv.KvCommand;
import io.zab.server.kv.KvRoutes;
import io.zab.server.kv.KvStore;
import io.zab.server.page.NodePage;
import io.zab.server.program.Command;
import io.zab.server.program.CommandFailed;
import io.zab.server.program.ExitStatus;
import io.zab.server.program.Terminal;
import io.zab.server.recipes.OwnershipLog;
import io.zab.server.recipes.RecipeRoutes;
import io.zab.transport.InMemoryNetwork;
import io.zab.transport.netty.NettyTransport;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;

/** The {@code node} command: runs one node of the store until the process is stopped. */
@CommandLine.Command(
        name = "node",
        description = "Run one node of the key-value store and the recipes until Ctrl-C. Prints each role change.",
        footer = {
            "",
            "Without options, the node runs standalone at 127.0.0.1:8081, with its data in zab-data.",
            "",
            "Example (node 1 of 3):",
            "  node --id 1 --data DIR --http 8081 \\",
            "       --cluster 1=127.0.0.1:7401,2=127.0.0.1:7402,3=127.0.0.1:7403",
            "",
            "Example (an observer; the voters run with --dynamic):",
            "  node --observer --data DIR --http 8091 \\",
            "       --cluster 1=127.0.0.1:7401,2=127.0.0.1:7402,3=127.0.0.1:7403"
        })
final class NodeCommand extends Command {
    private static final Logger LOG = LoggerFactory.getLogger(NodeCommand.class);
    private static final long LEASE_MAX_MILLIS = 86_400_000;

    @CommandLine.Mixin
    private final MembershipOptions membership = new MembershipOptions();

    @CommandLine.Option(
            names = "--data",
            paramLabel = "DIR",
            description =
                    "This node's data directory. Created if it does not exist. Required in a cluster; otherwise zab-data.")
    private Path data = Path.of("zab-data");

    @CommandLine.Option(
            names = "--http",
            paramLabel = "[HOST:]PORT",
            description = "HTTP listen address. The host defaults to 127.0.0.1. Required in a cluster; otherwise 8081.")
    private String http = "8081";

    @CommandLine.Option(
            names = "--name",
            paramLabel = "NAME",
            defaultValue = "example",
            description = "The cluster's name. Default: ${DEFAULT-VALUE}")
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private String name;

    @CommandLine.Option(
            names = "--priority",
            paramLabel = "N",
            defaultValue = "0",
            description =
                    "Election priority. Among equally up-to-date nodes, the highest wins. Default: ${DEFAULT-VALUE}")
    private int priority;

    @CommandLine.Option(
            names = "--lease",
            paramLabel = "MS",
            description = "How long this node keeps its locks, deliveries and work items without contact to a quorum."
                    + " At least 2000. Default: 3000")
    private @Nullable Long leaseMillis;

    @CommandLine.Option(
            names = "--fast-release",
            description = "Let the leader free what this node holds as soon as the node's port refuses connections,"
                    + " instead of after the lease. Unsafe behind a firewall or proxy that resets connections.")
    private boolean fastRelease;

    @CommandLine.Option(
            names = "--ownership-log",
            paramLabel = "FILE",
            description = "Append a JSON line whenever this node begins or ceases to own a lock or a work item.")
    private @Nullable Path ownershipLog;

    @CommandLine.Mixin
    private final BindOption bind = new BindOption();

    @CommandLine.Mixin
    private final TlsOptions tls = new TlsOptions();

    @CommandLine.Mixin
    private final ApiOptions api = new ApiOptions();

    /** The demo holds each node's stdin open, so its nodes exit even if the demo itself is killed. */
    @CommandLine.Option(names = "--until-stdin-closes", hidden = true)
    private boolean untilStdinCloses;

    private final CompletableFuture<Integer> ended = new CompletableFuture<>();

    NodeCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected int run() throws Exception {
        membership.check(this);
        for (String required : List.of("--data", "--http")) {
            if (!membership.isStandalone() && !givenOptions().contains(required)) {
                throw misused(required + " is missing; a node of a cluster needs --data and --http");
            }
        }
        if (data.toString().isEmpty()) {
            throw misused("--data is empty; specify a directory");
        }
        InetSocketAddress address = address(http);
        NettyTransport transport = tls.transport(this, bind.applyTo(NettyTransport.builder(), this));
        Coordination zab = Coordination.create(coordinationOptions());
        AtomicInteger id = new AtomicInteger();
        try (ApiSecurity security = api.load(this, address);
                OwnershipLog ownership = openOwnershipLog(id::get);
                Closing closing = new Closing()) {
            // Check the port first, so that nothing else has been touched if it is in use.
            HttpServer server = server(address, security);
            addServer(closing, server::close);
            addNetwork(closing, transport::close);
            KvStore store = new KvStore();
            NodeEvents events = new NodeEvents(terminal, json, membership.id(), ended::complete);
            ZabNode node = membership
                    .applyTo(ZabNode.builder())
                    .cluster(name)
                    .dataDir(data)
                    .transport(membership.isStandalone() ? new InMemoryNetwork().transport() : transport)
                    .stateMachine(store)
                    .mount(zab.mount())
                    .priority(priority)
                    .payloadBytesMax(KvCommand.PAYLOAD_BYTES_MAX)
                    .listener(events)
                    .start();
            addNode(closing, node::close);
            id.set(node.status().id().value());
            events.started(id.get());
            RecipeRoutes recipes = new RecipeRoutes(node, zab, ownership);
            closing.last("the recipe routes", Duration.ofMillis(50), recipes::close);
            NodePage page = new NodePage(node, zab);
            closing.last("the live page", Duration.ofMillis(20), page::close);
            Routes routes = StatusRoute.of(node, transport::security, security::status)
                    .or(HealthRoutes.of(node))
                    .or(new KvRoutes(node, store))
                    .or(AdminGuard.before("DELETE", "/holds/"))
                    .or(guardJobRuns())
                    .or(recipes)
                    .or(BackupRoute.of(node, Path.of(System.getProperty("java.io.tmpdir"))))
                    .or(new MembersRoute(node, membership.isDynamic()))
                    .or(new LeaderRoute(node))
                    .or(page.routes())
                    .or(new MetricsRoute(node, zab, server, new TlsMetrics(node, transport)))
                    .or(new UnknownPathRoute());
            serve(server, routes, security, address);
            String warning = api.warning(address);
            if (warning != null) {
                LOG.warn("{}", warning);
            }
            if (membership.isStandalone()) {
                terminal.err()
                        .println("This node runs standalone: it has no peers, and only "
                                + Terminal.escape(data.toAbsolutePath())
                                + " holds its data. For a cluster, see: help node");
            }
            events.listening(name, server.address(), api.isHttps());
            if (untilStdinCloses) {
                endWithStdin();
            }
            Thread.UncaughtExceptionHandler before = Thread.getDefaultUncaughtExceptionHandler();
            Thread.setDefaultUncaughtExceptionHandler(this::threadEnded);
            try {
                return untilEnded(closing);
            } finally {
                Thread.setDefaultUncaughtExceptionHandler(before);
            }
        }
    }

    private CoordinationOptions coordinationOptions() {
        CoordinationOptions options = CoordinationOptions.defaults().releaseOnDisconnect(fastRelease);
        if (leaseMillis == null) {
            return options;
        }
        long min = 2 * Timeouts.defaults().followerTimeout().toMillis();
        return options.lease(Duration.ofMillis(inRange("--lease", leaseMillis, min, LEASE_MAX_MILLIS)));
    }

    private OwnershipLog openOwnershipLog(IntSupplier id) {
        try {
            return ownershipLog == null ? OwnershipLog.disabled() : OwnershipLog.appendingTo(ownershipLog, id);
        } catch (IOException e) {
            throw new CommandFailed(
                    ExitStatus.FAILED,
                    "Cannot write to " + e.getMessage() + ". Choose another file with --ownership-log");
        }
    }

    /**
     * Halts the JVM if a thread dies of {@link OutOfMemoryError}. The HTTP server's threads may be dead too, and a
     * process that holds its port without responding is worse than one that exits.
     */
    private void threadEnded(Thread thread, Throwable thrown) {
        try {
            terminal.err().println("thread " + thread.getName() + " died of an uncaught exception");
            thrown.printStackTrace(terminal.err());
        } finally {
            if (thrown instanceof OutOfMemoryError) {
                Runtime.getRuntime().halt(ExitStatus.FAILED);
            }
        }
    }

    // ---- Time limits for closing. They add up to less than two seconds, so that Ctrl-C is prompt.

    /**
     * The node closes first. It takes up to a second to finish accepted requests and transfer leadership. Meanwhile the
     * HTTP server rejects new requests, so that clients can retry on another node.
     */
    static void addNode(Closing closing, Runnable close) {
        closing.first("the node", Duration.ofMillis(1_300), close);
    }

    /** The server drains its connections for up to 300 ms. */
    static void addServer(Closing closing, Runnable close) {
        closing.last("the HTTP server", Duration.ofMillis(400), close);
    }

    static void addNetwork(Closing closing, Runnable close) {
        closing.last("the network", Duration.ofMillis(100), close);
    }

    private static HttpServer server(InetSocketAddress address, ApiSecurity security) {
        try {
            return HttpServer.withHttps(address, security.https());
        } catch (IOException e) {
            throw cannotServe(address, e);
        }
    }

    private static void serve(HttpServer server, Routes routes, ApiSecurity security, InetSocketAddress address) {
        try {
            server.serve(routes, security);
        } catch (IOException e) {
            throw cannotServe(address, e);
        }
    }

    private static CommandFailed cannotServe(InetSocketAddress address, IOException e) {
        return new CommandFailed(
                ExitStatus.FAILED,
                "Cannot serve HTTP at " + address + ": " + e.getMessage() + ". Choose another address with --http");
    }

    private InetSocketAddress address(String text) {
        try {
            return Addresses.listen(text, api.isHttps());
        } catch (IllegalArgumentException e) {
            throw misused(String.valueOf(e.getMessage()));
        }
    }

    /** Waits for Ctrl-C, a node failure or, with {@code --until-stdin-closes}, the end of stdin. */
    private int untilEnded(Closing closing) throws InterruptedException {
        Thread hook = new Thread(closing::close, "close");
        Runtime.getRuntime().addShutdownHook(hook);
        try {
            return ended.get();
        } catch (ExecutionException e) {
            throw new AssertionError("The future never completes exceptionally", e);
        } finally {
            removeHook(hook);
        }
    }

    private void endWithStdin() {
        Thread thread = new Thread(
                () -> {
                    try {
                        while (System.in.read() >= 0) {
                            // Discard input until the end of the stream.
                        }
                    } catch (IOException e) {
                        // Treat a read error as the end of the stream.
                    }
                    ended.complete(ExitStatus.DONE);
                },
                "stdin");
        thread.setDaemon(true);
        thread.start();
    }

    /** Releasing a job's run needs the right to administer. Removing the job, whose path ends at its name, does not. */
    private static Routes guardJobRuns() {
        String prefix = "/jobs/";
        Routes guard = AdminGuard.before("DELETE", prefix);
        return (request, threads) ->
                request.path().indexOf('/', prefix.length()) < 0 ? null : guard.handle(request, threads);
    }
}
