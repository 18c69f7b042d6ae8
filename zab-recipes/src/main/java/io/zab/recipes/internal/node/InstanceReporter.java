package io.zab.recipes.internal.node;

import io.zab.MountHost;
import io.zab.recipes.internal.format.Application;
import io.zab.recipes.internal.format.Feature;
import io.zab.recipes.internal.format.command.InstanceCommand;
import io.zab.recipes.internal.format.command.Records;
import io.zab.recipes.internal.process.RecipeProcess;
import io.zab.recipes.internal.process.StateListener;
import io.zab.recipes.internal.state.Instances;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a node's row in {@link Instances} current, and on the leader removes the rows of nodes that have gone. A node
 * without an application, a namespace, a session or a rejected setting has no row. Runs under the monitor.
 */
public final class InstanceReporter implements StateListener {
    private static final long POLL_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int NODE_ID_MAX = 65_535;

    private final RecipeNode node;
    private final RecipeProcess process;
    private final Instances instances;
    private final Supplier<String> host;
    private final String version;
    private Map<Integer, Long> absentSince = new TreeMap<>();
    private int checkedVersion;
    private boolean sending;

    public InstanceReporter(RecipeNode node, Supplier<String> host, String version) {
        this.node = node;
        this.process = node.process();
        this.instances = node.state().instances();
        this.host = host;
        this.version = version;
    }

    public void start() {
        process.observe(this);
        process.scheduler().after(POLL_NANOS, this::poll);
    }

    @Override
    public void onSession() {
        sendNext();
    }

    @Override
    public void afterRecord() {
        if (checkedVersion != node.state().version()) {
            checkedVersion = node.state().version();
            sendNext();
        }
    }

    private void poll() {
        if (!process.isClosed()) {
            findAbsentNodes();
            sendNext();
            process.scheduler().atNextMultipleOf(POLL_NANOS, this::poll);
        }
    }

    private void findAbsentNodes() {
        Map<Integer, Long> absent = new TreeMap<>();
        if (node.isLeading()) {
            for (var row : instances.byPeer()) {
                int peer = row.key().intValue();
                if (peer <= NODE_ID_MAX
                        && peer != process.settings().self().value()
                        && !process.host().isReachable(peer)
                        && node.state()
                                .sessions()
                                .matching(session -> session.peer() == peer)
                                .isEmpty()) {
                    absent.put(
                            peer,
                            absentSince.getOrDefault(peer, process.scheduler().now()));
                }
            }
        }
        absentSince = absent;
    }

    private void sendNext() {
        if (sending
                || process.isClosed()
                || !process.isActive(Feature.INSTANCES)
                || process.host().isSuspended()) {
            return;
        }
        InstanceCommand command = nextCommand();
        if (command == null || process.host().notReadyReason() != null) {
            return;
        }
        byte[] record = Records.encode(command);
        if (record.length <= process.settings().payloadBytesMax().getAsInt()) {
            sending = true;
            process.host()
                    .propose(record, MountHost.Lane.CONTROL, process.settings().proposeTimeout(), (result, _) -> {
                        sending = false;
                        if (Boolean.TRUE.equals(result)) {
                            sendNext();
                        }
                    });
        }
    }

    private @Nullable InstanceCommand nextCommand() {
        InstanceCommand.Describe own = process.description().describe(host.get(), version);
        int self = process.settings().self().value();
        InstanceCommand.Describe stored = instances.of(self);
        boolean listed = (stored != null && stored.process() == own.process())
                || process.session().id() != 0
                || !process.application().equals(Application.UNNAMED)
                || !own.rejections().isEmpty();
        if (listed && !own.equals(stored)) {
            return own;
        }
        // The leader keeps the row of an earlier process with this id, because the id is still reachable.
        if (!listed && stored != null && node.state().sessions().of(self).isEmpty()) {
            return new InstanceCommand.Forget(self);
        }
        // A lease gives the nodes time to find a new leader.
        long limit = process.scheduler().now() - process.settings().lease().toNanos();
        return absentSince.entrySet().stream()
                .filter(absent -> absent.getValue() <= limit
                        && instances.of(absent.getKey()) != null
                        && !process.host().isReachable(absent.getKey())
                        && node.isLeading())
                .map(absent -> new InstanceCommand.Forget(absent.getKey()))
                .findFirst()
                .orElse(null);
    }
}
