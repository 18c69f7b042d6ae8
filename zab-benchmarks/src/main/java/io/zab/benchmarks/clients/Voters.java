package io.zab.benchmarks.clients;

import io.zab.PeerId;
import io.zab.benchmarks.clients.Tenant.Product;
import io.zab.benchmarks.cluster.ClientAccess;
import io.zab.benchmarks.cluster.EnsembleServer;
import io.zab.benchmarks.cluster.Loopback;
import io.zab.benchmarks.cluster.ZabMember;
import io.zab.benchmarks.load.Waits;
import io.zab.benchmarks.support.ChildJvm;
import io.zab.benchmarks.support.NetworkDelay;
import io.zab.recipes.CoordinationOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/** Three voters of either system, each in its own JVM. The first is a follower, and may be distant from the others. */
public final class Voters implements AutoCloseable {
    private static final int COUNT = 3;
    private static final int PORTS_PER_VOTER = 3;
    private static final int TICK_MILLIS = 2_000;

    private final List<ChildJvm> jvms = new ArrayList<>();
    private final List<Integer> clientPorts = new ArrayList<>();
    private int leader;

    /** @param roundTrip what is added between the first voter and the others */
    Voters(Product system, Path directory, Duration roundTrip) throws Exception {
        int firstPort = Loopback.freePorts(COUNT * PORTS_PER_VOTER).getFirst();
        try {
            for (int index = 0; index < COUNT; index++) {
                jvms.add(new ChildJvm(
                        List.of("-Xmx512m", NetworkDelay.jvmOption(roundTrip)),
                        Voters.class,
                        List.of(
                                system.name(),
                                "" + index,
                                "" + firstPort,
                                directory.toString(),
                                "" + !roundTrip.isZero())));
            }
            for (ChildJvm jvm : jvms) {
                clientPorts.add(Integer.valueOf(jvm.receive(Waits.LIMIT)));
            }
            Waits.until("the second or the third voter leads", () -> {
                leader = leader % 2 + 1;
                return Servers.ask(jvms.get(leader), "leads").equals("true");
            });
        } catch (Exception e) {
            close();
            throw e;
        }
    }

    int firstPort() {
        return clientPorts.getFirst();
    }

    int leaderPort() {
        return clientPorts.get(leader);
    }

    ChildJvm otherFollower() {
        return jvms.get(COUNT - leader);
    }

    @Override
    public void close() {
        jvms.forEach(ChildJvm::close);
    }

    /**
     * Runs one voter. It takes the system, its index, the first port, the directory and whether there are relays. It
     * replies with its client port, and then to each request with whether it leads.
     */
    public static void main(String[] arguments) throws Exception {
        BlockingQueue<String> requests = new LinkedBlockingQueue<>();
        ChildJvm.listenToParent(requests::add);
        int index = Integer.parseInt(arguments[1]);
        int firstPort = Integer.parseInt(arguments[2]);
        // The two near voters reach each other past their relays.
        int bypassed = index == 0 || !Boolean.parseBoolean(arguments[4]) ? -1 : COUNT - index;
        List<Integer> ports = IntStream.range(0, COUNT * PORTS_PER_VOTER)
                .mapToObj(i -> firstPort + i + (i / PORTS_PER_VOTER == bypassed ? NetworkDelay.PORT_OFFSET : 0))
                .toList();
        Path directory = Path.of(arguments[3]);
        BooleanSupplier leads = Product.valueOf(arguments[0]) == Product.ZAB
                ? startZab(index, ports, directory)
                : startZooKeeper(index, ports, directory);
        while (true) {
            requests.take();
            ChildJvm.reply(String.valueOf(leads.getAsBoolean()));
        }
    }

    private static BooleanSupplier startZab(int index, List<Integer> ports, Path directory) throws Exception {
        String peers =
                ZabMember.peers(List.of(ports.get(0), ports.get(PORTS_PER_VOTER), ports.get(2 * PORTS_PER_VOTER)));
        ZabMember member = new ZabMember(index + 1, peers, directory, CoordinationOptions.defaults());
        member.node().awaitMountsActive(Waits.LIMIT);
        if (index == 0) {
            Waits.until("the first voter follows", () -> {
                try {
                    member.yieldTo(PeerId.of(COUNT));
                    return !member.isLeader();
                } catch (ExecutionException _) {
                    return false; // A JVM that has just started can be too slow to take over.
                }
            });
        }
        ChildJvm.reply(String.valueOf(ClientAccess.open(member, null).address().getPort()));
        return member::isLeader;
    }

    /** Among empty servers, ZooKeeper never elects the one with the lowest id. */
    private static BooleanSupplier startZooKeeper(int index, List<Integer> ports, Path directory) throws Exception {
        EnsembleServer server = new EnsembleServer(index, ports, directory, TICK_MILLIS, Map.of("maxClientCnxns", "0"));
        Waits.until("ZooKeeper serves", server::isServing);
        ChildJvm.reply(String.valueOf(ports.get(PORTS_PER_VOTER * index)));
        return server::isLeader;
    }
}
