package io.zab.server.cli;

import io.zab.DataDirectoryException;
import io.zab.StartException;
import io.zab.ZabNode;
import io.zab.ZabNodeBuilder;
import io.zab.micrometer.ZkMetrics;
import io.zab.server.access.ApiSecurity;
import io.zab.server.node.NodeRuntime;
import io.zab.server.node.UnknownPathRoute;
import io.zab.server.page.NodePage;
import io.zab.server.program.ExitStatus;
import io.zab.server.program.Terminal;
import io.zab.server.zookeeper.ZooConfig;
import io.zab.server.zookeeper.ZookeeperNode;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;

/** The {@code zookeeper serve} command: runs one node in the place of a ZooKeeper server. */
@CommandLine.Command(
        name = "serve",
        description = "Run one node for ZooKeeper's clients, configured by a zoo.cfg, until Ctrl-C.",
        footer = {
            "",
            "The node keeps its data in the folder zab of dataDir. A new cluster's first start needs all voters.",
            "",
            "Example:",
            "  zookeeper serve conf/zoo.cfg --http 8081"
        })
final class ZookeeperServeCommand extends ServingCommand {
    private static final Logger LOG = LoggerFactory.getLogger(ZookeeperServeCommand.class);
    private static final List<String> NEED_HTTP =
            List.of("--http-cert", "--http-key", "--http-tokens", "--allow-plaintext-tokens");

    @CommandLine.Parameters(paramLabel = "ZOO_CFG", description = "ZooKeeper's configuration file.")
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private Path file;

    @CommandLine.Option(
            names = "--import",
            paramLabel = "FILE",
            description = "Fill the empty tree from a file of zookeeper export. Give every node the same file.")
    private @Nullable Path tree;

    @CommandLine.Option(
            names = "--http",
            paramLabel = "[HOST:]PORT",
            description =
                    "Serve the live page, metrics, backups and voter changes here. The host defaults to 127.0.0.1."
                            + " A backup holds the whole tree, whatever its ACLs. Default: no HTTP")
    private @Nullable String http;

    @CommandLine.Option(
            names = "--name",
            paramLabel = "NAME",
            description = "The cluster's name. Default: " + ZookeeperNode.DEFAULT_CLUSTER)
    private String name = ZookeeperNode.DEFAULT_CLUSTER;

    @CommandLine.Mixin
    private final JoinOptions join = new JoinOptions();

    @CommandLine.Mixin
    private final BindOption bind = new BindOption();

    @CommandLine.Mixin
    private final TlsOptions tls = new TlsOptions();

    @CommandLine.Mixin
    private final ApiOptions api = new ApiOptions();

    ZookeeperServeCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected int run() throws Exception {
        for (String option : NEED_HTTP) {
            if (http == null && givenOptions().contains(option)) {
                throw misused(option + " needs --http. Without it, the node serves no HTTP");
            }
        }
        if (tree != null) {
            nonEmpty("--import", tree);
        }
        InetSocketAddress address = http == null ? null : httpAddress(http, api);
        ZooConfig config = ZooConfig.read(nonEmpty("ZOO_CFG", file), System.getProperties());
        try (ApiSecurity security = address == null ? null : api.load(this, address);
                NodeRuntime runtime = new NodeRuntime(tls.transport(this, bind.applyTo(config.transport(), this)))) {
            if (address != null && security != null) {
                runtime.listen(address, security);
            }
            NodeEvents events = new NodeEvents(terminal, json, config.nodeId(), this::end);
            ZabNodeBuilder builder =
                    join.applyTo(ZabNode.builder()).cluster(name).listener(events);
            ZookeeperNode started = start(config, builder, runtime);
            events.servingClients(name, started.server());
            if (address != null) {
                events.listening(name, serveHttp(runtime, started, address), api.isHttps());
            }
            if (tree != null) {
                reportImport(started, events, tree);
            }
            return awaitEnd(runtime);
        }
    }

    /** Starts the node. An error names the keys of zoo.cfg instead of the options of {@code node}. */
    private ZookeeperNode start(ZooConfig config, ZabNodeBuilder builder, NodeRuntime runtime) throws IOException {
        try {
            return ZookeeperNode.start(config, tree, builder, runtime);
        } catch (DataDirectoryException e) {
            throw new DataDirectoryException(inZooCfgTerms(e), e);
        } catch (StartException e) {
            // The cause decides the exit status.
            throw new StartException(inZooCfgTerms(e), Objects.requireNonNullElse(e.getCause(), e));
        }
    }

    private static String inZooCfgTerms(StartException e) {
        return String.valueOf(e.getMessage())
                .replace("peers(...)", "server.N")
                .replaceAll("\\bid\\(\\.\\.\\.\\)", "myid");
    }

    private InetSocketAddress serveHttp(NodeRuntime runtime, ZookeeperNode started, InetSocketAddress address) {
        String warning = api.warning(address, "see the clients' addresses and sessions");
        if (warning != null) {
            LOG.warn("{}", warning);
        }
        return runtime.serve(
                new NodePage(started.node(), started.server()),
                true,
                new ZkMetrics(started.node(), started.server()),
                new UnknownPathRoute("/status, /members, /leader"));
    }

    private void reportImport(ZookeeperNode started, NodeEvents events, Path source) {
        var unused = started.imported().whenComplete((done, failure) -> {
            if (failure == null) {
                events.imported(source);
            } else {
                terminal.err().println(failure.getMessage());
                end(ExitStatus.FAILED);
            }
        });
    }
}
