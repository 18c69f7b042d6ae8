package io.zab.benchmarks.links;

import com.google.gson.Gson;
import io.zab.FailoverStep;
import io.zab.NodeStatus;
import io.zab.NotAppliedException;
import io.zab.Role;
import io.zab.VoterChange;
import io.zab.ZabNode;
import io.zab.benchmarks.cluster.ClientAccess;
import io.zab.benchmarks.cluster.ServerKey;
import io.zab.benchmarks.load.PacedWrites;
import io.zab.benchmarks.load.Span;
import io.zab.benchmarks.load.Waits;
import io.zab.benchmarks.support.ChildJvm;
import io.zab.benchmarks.voter.PayloadCounter;
import io.zab.embedded.Zab;
import io.zab.recipes.Coordination;
import io.zab.recipes.Hold;
import io.zab.transport.netty.NettyTransport;
import io.zab.transport.netty.Tls;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The main class of a node or a client that holds a lock of its own and makes {@link PacedWrites}. All use TLS. */
public final class LockHolder {
    static final Gson JSON = new Gson();
    static final int CLIENT_PORT = 7_500;
    static final String KEY_FILE = "cluster.key";

    /** A request is one line with a command and an argument in JSON. The reply is JSON. */
    enum Request {
        START_LOAD,
        LOCK,
        REPORT,
        TALLY,
        BULK,
        LEAD,
        ADD_VOTER,
        REMOVE_VOTER
    }

    /**
     * What a node has seen since its process started.
     *
     * @param epoch the epoch in which it serves, or 0
     * @param poorLinks the hosts to which it reports a poor link now
     * @param transfers the leadership transfers that it has begun
     * @param stepDowns each end of its leadership, with the reason
     */
    record Report(long epoch, boolean leads, List<Integer> poorLinks, List<String> transfers, List<String> stepDowns) {}

    /** The writes of a period, and whether the latest lock is still held. */
    record Service(PacedWrites.Tally writes, boolean holdsLock) {}

    private static final int BULK_IN_FLIGHT = 16;
    private static final int BULK_BYTES = 64 << 10;

    private final Coordination recipes;
    private final PacedWrites.Operation write;
    private final @Nullable ZabNode node;
    private final Set<String> transfers = new LinkedHashSet<>();
    private final Set<String> stepDowns = new LinkedHashSet<>();
    private @Nullable Hold hold;
    private @Nullable PacedWrites writes;
    private volatile boolean bulk;

    private LockHolder(Coordination recipes, PacedWrites.Operation write, @Nullable ZabNode node) {
        this.recipes = recipes;
        this.write = write;
        this.node = node;
    }

    /** Takes "node", the id, the peers, the host and the directory; or "client", the servers and their certificate. */
    public static void main(String[] arguments) {
        BlockingQueue<String> requests = new ArrayBlockingQueue<>(1);
        ChildJvm.listenToParent(requests::add);
        try {
            LockHolder holder = arguments[0].equals("client")
                    ? client(arguments[1], arguments[2])
                    : node(Integer.parseInt(arguments[1]), arguments[2], arguments[3], Path.of(arguments[4]));
            while (true) {
                String[] words = requests.take().split(" ", 2);
                ChildJvm.reply(JSON.toJson(holder.answer(Request.valueOf(words[0]), words[1])));
            }
        } catch (Throwable e) {
            e.printStackTrace(System.err);
            Runtime.getRuntime().halt(1);
        }
    }

    private static LockHolder client(String servers, String certificate) {
        Zab zab = ClientAccess.connect(servers, "service", certificate);
        return new LockHolder(zab.coordination(), payload -> zab.config().put("value", payload), null);
    }

    private static LockHolder node(int id, String peers, String host, Path directory) throws Exception {
        Coordination recipes = Coordination.create();
        var payloads = PayloadCounter.mount();
        var builder = ZabNode.builder()
                .id(id)
                .peers(peers)
                .dynamicMembership()
                .dataDir(directory.resolve("zab-" + id))
                .transport(NettyTransport.builder()
                        .tls(Tls.sharedKey(directory.resolve(KEY_FILE)))
                        .build())
                .mount(recipes.mount())
                .mount(payloads);
        if (id > LinkFault.VOTERS.size()) {
            builder.joinOnly();
        }
        ZabNode node = builder.start();
        ClientAccess.open(node, recipes, new InetSocketAddress(host, CLIENT_PORT), ServerKey.load(directory));
        return new LockHolder(recipes, payloads::propose, node);
    }

    private Object answer(Request request, String argument) throws Exception {
        return switch (request) {
            case START_LOAD -> {
                writes = PacedWrites.start(write);
                yield true;
            }
            case LOCK -> {
                hold = Waits.get(recipes.lock(UUID.randomUUID().toString()).acquire());
                yield true;
            }
            case REPORT -> report();
            case TALLY ->
                new Service(
                        writes.tally(JSON.fromJson(argument, Span.class)),
                        !hold.lost().isDone());
            case BULK -> {
                bulk = Boolean.parseBoolean(argument);
                var _ = Waits.inThread("bulk", this::writeInBulk);
                yield true;
            }
            case LEAD -> Waits.get(node.moveLeadership(node.status().id()).handle((_, failure) -> failure == null));
            case ADD_VOTER -> change(VoterChange.create().add(Integer.parseInt(argument)));
            case REMOVE_VOTER -> change(VoterChange.create().remove(Integer.parseInt(argument)));
        };
    }

    /** The status keeps only recent events, so each report adds them to the earlier ones. */
    private Report report() {
        NodeStatus status = node.status();
        if (status.failure() != null) {
            throw new IllegalStateException("The node has stopped", status.failure());
        }
        status.failoverSteps().stream()
                .filter(step -> step.kind() == FailoverStep.Kind.HANDING_OVER)
                .forEach(step -> transfers.add(step.toString()));
        status.roleChanges().stream()
                .filter(change -> change.from() == Role.LEADING)
                .forEach(change -> stepDowns.add(change.toString()));
        return new Report(
                status.ready() ? status.epoch() : 0,
                status.role() == Role.LEADING,
                node.admin().poorLinks().stream().map(peer -> peer.value() - 1).toList(),
                List.copyOf(transfers),
                List.copyOf(stepDowns));
    }

    /** The leader refuses a change while its followers are briefly silent, as after a stall of the machine. */
    private boolean change(VoterChange change) throws Exception {
        Waits.until("the voters are changed", () -> {
            try {
                Waits.get(node.admin().change(change, Waits.LIMIT));
                return true;
            } catch (ExecutionException e) {
                if (e.getCause() instanceof NotAppliedException) {
                    return false;
                }
                throw e;
            }
        });
        return true;
    }

    private boolean writeInBulk() throws Exception {
        Semaphore permits = new Semaphore(BULK_IN_FLIGHT);
        while (bulk && permits.tryAcquire(Waits.LIMIT.toSeconds(), TimeUnit.SECONDS)) {
            var _ = write.start(new byte[BULK_BYTES]).whenComplete((_, _) -> permits.release());
        }
        return true;
    }
}
