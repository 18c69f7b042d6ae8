package io.zab.benchmarks.links;

import io.zab.benchmarks.cluster.ServerKey;
import io.zab.benchmarks.links.LockHolder.Report;
import io.zab.benchmarks.links.LockHolder.Request;
import io.zab.benchmarks.links.LockHolder.Service;
import io.zab.benchmarks.load.Span;
import io.zab.benchmarks.load.Waits;
import io.zab.benchmarks.support.ChildJvm;
import io.zab.transport.netty.Tls;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Three voters and a client, each a {@link LockHolder} on its own host. A fifth host is spare. */
final class LockHolders implements AutoCloseable {
    static final int CLIENT = 3;
    private static final int SPARE = 4;
    private static final int PORT = 7_400;
    private static final List<String> JVM_OPTIONS = List.of("-Xmx384m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1");

    final Network network;
    private final Path directory;
    private final Map<Integer, ChildJvm> processes = new HashMap<>();
    private int lastId = LinkFault.VOTERS.size();

    /** Creates only the network, so that it can be impaired before the nodes start. */
    LockHolders(Path directory) throws Exception {
        this.directory = directory;
        network = new Network(Network.compileSwitch(directory), SPARE + 1);
    }

    /** Returns once all four hold their locks and write. */
    void start() throws Exception {
        Tls.createSharedKey(directory.resolve(LockHolder.KEY_FILE));
        List<String> addresses = LinkFault.VOTERS.stream().map(Network::address).toList();
        Path certificate = ServerKey.create(directory, addresses);
        for (int voter : LinkFault.VOTERS) {
            launchVoter(voter);
        }
        awaitLeader();
        String servers = addresses.stream()
                .map(host -> host + ":" + LockHolder.CLIENT_PORT)
                .collect(Collectors.joining(","));
        launch(CLIENT, "client", servers, certificate.toString());
        for (int host = 0; host <= CLIENT; host++) {
            startLoad(host);
        }
    }

    private void launch(int host, String... arguments) throws IOException {
        processes.put(host, new ChildJvm(network.launcher(host), JVM_OPTIONS, LockHolder.class, List.of(arguments)));
    }

    private void launchVoter(int host) throws IOException {
        launch(host, "node", String.valueOf(host + 1), peers(), Network.address(host), directory.toString());
    }

    private static String peers() {
        return LinkFault.VOTERS.stream()
                .map(host -> (host + 1) + "=" + Network.address(host) + ":" + PORT)
                .collect(Collectors.joining(","));
    }

    private void startLoad(int host) throws Exception {
        lock(host);
        call(host, Request.START_LOAD, true, Boolean.class);
    }

    /** Lets a host take a new lock, whose state it reports from now on. */
    void lock(int host) throws Exception {
        call(host, Request.LOCK, true, Boolean.class);
    }

    ChildJvm process(int host) {
        return processes.get(host);
    }

    /** Kills a voter if it runs, starts it with its data, and waits until it holds a lock again. */
    void restart(int voter) throws Exception {
        process(voter).close();
        launchVoter(voter);
        awaitLeader();
        startLoad(voter);
    }

    /** Adds a fourth voter with a new id, and removes it again. */
    void addAndRemoveVoter() throws Exception {
        int id = ++lastId;
        String peers = peers() + "," + id + "=" + Network.address(SPARE) + ":" + (PORT + id);
        launch(SPARE, "node", String.valueOf(id), peers, Network.address(SPARE), directory.toString());
        call(0, Request.ADD_VOTER, id, Boolean.class);
        call(0, Request.REMOVE_VOTER, id, Boolean.class);
        processes.remove(SPARE).close();
    }

    /** Waits until the three voters serve in one epoch, and returns the host of its leader. */
    int awaitLeader() throws Exception {
        return Waits.untilPresent("all voters follow one leader", () -> {
            List<Report> reports = reports();
            return LinkFault.VOTERS.stream()
                    .filter(voter ->
                            reports.get(voter).leads() && reports.get(voter).epoch() > 0)
                    .filter(voter -> reports.stream()
                            .allMatch(report ->
                                    report.epoch() == reports.get(voter).epoch()))
                    .findAny();
        });
    }

    void moveLeadershipTo(int voter) throws Exception {
        Waits.until(
                "voter " + voter + " leads",
                () -> awaitLeader() == voter || call(voter, Request.LEAD, true, Boolean.class));
    }

    void setBulkLoad(int voter, boolean on) throws Exception {
        call(voter, Request.BULK, on, Boolean.class);
    }

    List<Report> reports() throws Exception {
        List<Report> reports = new ArrayList<>();
        for (int voter : LinkFault.VOTERS) {
            reports.add(report(voter));
        }
        return reports;
    }

    Report report(int voter) throws Exception {
        return call(voter, Request.REPORT, true, Report.class);
    }

    /** Waits until a host's writes of a period have succeeded or failed. */
    Service awaitService(int host, Span period) throws Exception {
        return Waits.untilPresent(
                "the writes of host " + host + " are answered",
                () -> Optional.of(call(host, Request.TALLY, period, Service.class))
                        .filter(service -> service.writes().unanswered() == 0));
    }

    private <T> T call(int host, Request request, Object argument, Class<T> replyType) throws Exception {
        process(host).send(request + " " + LockHolder.JSON.toJson(argument));
        return LockHolder.JSON.fromJson(process(host).receive(Waits.LIMIT.multipliedBy(2)), replyType);
    }

    @Override
    public void close() {
        try (network) {
            processes.values().forEach(ChildJvm::close);
        }
    }
}
