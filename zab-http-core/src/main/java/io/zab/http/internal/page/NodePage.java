package io.zab.http.internal.page;

import io.zab.CommandRejectedException;
import io.zab.MetricsListener;
import io.zab.NodeStatus;
import io.zab.ZabNode;
import io.zab.embedded.internal.admin.Quorum;
import io.zab.http.internal.http.Periodic;
import io.zab.http.internal.http.Routes;
import io.zab.http.internal.page.PageState.Lag;
import io.zab.recipes.Coordination;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** The read-only page of one node. It uses only local state, so it also works without a quorum. Thread-safe. */
public final class NodePage implements AutoCloseable {
    private final ZabNode node;
    private final @Nullable Coordination zab;
    private final @Nullable Supplier<ZkReport> zookeeper;
    private final TrafficHistory traffic = new TrafficHistory();
    private final FailoverHistory failovers = new FailoverHistory();
    private final MetricsListener latencies = new MetricsListener() {
        @Override
        public void onFsync(long nanos) {
            traffic.recordFsync(nanos);
        }

        @Override
        public void onProposal(long submittedNanos, @Nullable Throwable failure) {
            if (failure == null || failure instanceof CommandRejectedException) {
                traffic.record(System.nanoTime() - submittedNanos);
            }
        }
    };

    /** The status at the previous sample. Only the timer uses it. */
    private @Nullable NodeStatus previous;

    /** Listing the connections delays their requests, so all open pages share one report between two samples. */
    private volatile @Nullable ZkReport zkReport;

    /** Creates the page of a node with the recipes. */
    public NodePage(ZabNode node, Coordination zab) {
        this(node, zab, null);
    }

    /** Creates the page of a node that serves ZooKeeper's clients. */
    public NodePage(ZabNode node, Supplier<ZkReport> zookeeper) {
        this(node, null, zookeeper);
    }

    private NodePage(ZabNode node, @Nullable Coordination zab, @Nullable Supplier<ZkReport> zookeeper) {
        this.node = node;
        this.zookeeper = zookeeper;
        this.zab = zab;
        node.addMetricsListener(latencies);
    }

    /** Samples the node every second, until the timer is shut down. */
    public void sampleOn(ScheduledExecutorService timer) {
        Periodic.repeat(
                timer, 1_000, this::sample, LoggerFactory.getLogger(NodePage.class), "could not sample the node");
    }

    /** The steps that the page lists above the nodes. */
    public record PendingUpgrade(List<String> steps) {}

    /** Returns the routes of the page, its assets and its data. */
    public Routes routes() {
        return new PageRoutes(Map.of(
                PageRoutes.STATE,
                this::state,
                NodeReport.PATH,
                this::report,
                "/live/upgrade",
                () -> new PendingUpgrade(node.admin().pendingUpgrade()),
                MemberReport.PATH,
                () -> MemberReport.of(node)));
    }

    private void sample() {
        NodeStatus status = node.status();
        NodeStatus before = previous;
        previous = status;
        zkReport = null;
        // Replaying the log or catching up is not throughput.
        traffic.sample(
                before == null || !before.ready()
                        ? 0
                        : Lag.between(
                                        before.committedZxid().value(),
                                        status.committedZxid().value())
                                .records());
        // The status keeps few steps, so collect them even while no page is open.
        if (before == null || !before.failoverSteps().equals(status.failoverSteps())) {
            failovers.add(NodeReport.of(status, null, null).steps());
        }
    }

    private NodeReport report() {
        NodeStatus status = node.status();
        return NodeReport.of(
                status, node.admin().storageProblem(), zab == null ? null : Recipes.of(zab.overview(), status.ready()));
    }

    private PageState state() {
        NodeReport report = report();
        failovers.add(report.steps());
        String shortage = Quorum.shortage(node);
        return new PageState(
                report.cluster(),
                report.id(),
                System.currentTimeMillis(),
                shortage == null
                        ? NodeCards.summary(report, node.admin().lastComparison())
                        : NodeCards.withoutQuorum(report, shortage),
                NodeCards.all(report),
                traffic.samples(),
                List.of(),
                failovers.last(),
                report.recipes(),
                zkReport());
    }

    private @Nullable ZkReport zkReport() {
        ZkReport report = zkReport;
        if (report == null && zookeeper != null) {
            report = zookeeper.get();
            zkReport = report;
        }
        return report;
    }

    @Override
    public void close() {
        node.removeMetricsListener(latencies);
    }
}
