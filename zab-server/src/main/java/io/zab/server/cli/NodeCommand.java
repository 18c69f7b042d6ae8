package io.zab.server.cli;

import io.zab.Timeouts;
import io.zab.ZabNode;
import io.zab.ZabNodeBuilder;
import io.zab.micrometer.RecipeMetrics;
import io.zab.recipes.Coordination;
import io.zab.recipes.CoordinationOptions;
import io.zab.server.access.ApiSecurity;
import io.zab.server.http.Routes;
import io.zab.server.kv.KvCommand;
import io.zab.server.kv.KvRoutes;
import io.zab.server.kv.KvStore;
import io.zab.server.node.NodeRuntime;
import io.zab.server.node.UnknownPathRoute;
import io.zab.server.page.NodePage;
import io.zab.server.program.CommandFailed;
import io.zab.server.program.ExitStatus;
import io.zab.server.program.Terminal;
import io.zab.server.recipes.OwnershipLog;
import io.zab.server.recipes.RecipeRoutes;
import io.zab.transport.netty.NettyTransport;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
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
final class NodeCommand extends ServingCommand {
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
        InetSocketAddress address = httpAddress(http, api);
        NettyTransport transport = tls.transport(this, bind.applyTo(NettyTransport.builder(), this));
        Coordination zab = Coordination.create(coordinationOptions());
        AtomicInteger id = new AtomicInteger();
        try (ApiSecurity security = api.load(this, address);
                OwnershipLog ownership = openOwnershipLog(id::get);
                NodeRuntime runtime = new NodeRuntime(transport)) {
            runtime.listen(address, security);
            KvStore store = new KvStore();
            NodeEvents events = new NodeEvents(terminal, json, membership.id(), this::end);
            ZabNodeBuilder builder = membership
                    .applyTo(ZabNode.builder())
                    .cluster(name)
                    .dataDir(data)
                    .stateMachine(store)
                    .mount(zab.mount())
                    .priority(priority)
                    .payloadBytesMax(KvCommand.PAYLOAD_BYTES_MAX)
                    .listener(events);
            ZabNode node = runtime.start(builder, membership.isStandalone());
            id.set(node.status().id().value());
            events.started(id.get());
            RecipeRoutes recipes = new RecipeRoutes(node, zab, ownership);
            runtime.closeLast("the recipe routes", Duration.ofMillis(50), recipes::close);
            Routes routes = new KvRoutes(node, store).or(recipes).or(new UnknownPathRoute());
            InetSocketAddress bound = runtime.serve(
                    new NodePage(node, zab),
                    membership.isDynamic(),
                    registry -> new RecipeMetrics(node, zab).bindTo(registry),
                    routes);
            String warning = api.warning(address, "read and change all data");
            if (warning != null) {
                LOG.warn("{}", warning);
            }
            if (membership.isStandalone()) {
                terminal.err()
                        .println("This node runs standalone: it has no peers, and only "
                                + Terminal.escape(data.toAbsolutePath())
                                + " holds its data. For a cluster, see: help node");
            }
            events.listening(name, bound, api.isHttps());
            return awaitEnd(runtime);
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
}
