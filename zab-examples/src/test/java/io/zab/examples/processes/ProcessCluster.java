package io.zab.examples.processes;

import static io.zab.examples.processes.HoldWorkload.BUSY_LOCK;
import static io.zab.examples.processes.HoldWorkload.ITEMS;
import static io.zab.examples.processes.HoldWorkload.KEPT_LOCK;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.examples.processes.HoldIntervals.Interval;
import io.zab.examples.tools.machine.FreePorts;
import io.zab.server.ChildJvm;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Three {@link RecipeNode} processes that run all workloads and reach each other through {@link Relay}s. */
final class ProcessCluster {
    static final int SIZE = 3;
    static final Duration FOLLOWER_TIMEOUT = Duration.ofMillis(500);

    enum Role {
        FOLLOWER,
        LEADER
    }

    /** A node that was given the kept lock, work items and a message. On a slow machine it may have lost them since. */
    record Victim(Member member, String message) {}

    final History history = new History();

    private final Path directory;
    private final Duration lease;
    private final boolean fastRelease;
    private final List<Integer> ports = FreePorts.find(SIZE * SIZE);
    private final Map<Integer, Member> members = new TreeMap<>();
    private int launches;

    ProcessCluster(Path directory, Duration lease, boolean fastRelease) throws IOException {
        this.directory = directory;
        this.lease = lease;
        this.fastRelease = fastRelease;
    }

    /** Returns the port at which a node accepts a peer's connections. With both ids equal, it is the node's own. */
    private int port(int node, int peer) {
        return ports.get((node - 1) * SIZE + peer - 1);
    }

    List<Member> members() {
        return List.copyOf(members.values());
    }

    List<Member> others(Member member) {
        return members.values().stream().filter(each -> each.id != member.id).toList();
    }

    /** Starts a process for each node that has none, and begins its workloads. */
    void startMissing() throws IOException, InterruptedException {
        List<Member> started = new ArrayList<>();
        for (int id = 1; id <= SIZE; id++) {
            if (!members.containsKey(id)) {
                members.put(id, new Member(id, "node" + id + "." + ++launches, directory, settings(id), history));
                started.add(members.get(id));
            }
        }
        for (Member member : started) {
            member.require("begin");
        }
    }

    private List<String> settings(int id) {
        List<String> settings = new ArrayList<>(List.of(
                "port=" + port(id, id),
                "followerTimeout=" + FOLLOWER_TIMEOUT.toMillis(),
                "lease=" + lease.toMillis(),
                "fastRelease=" + fastRelease,
                "snapshotEvery=200"));
        StringJoiner peers = new StringJoiner(",", "peers=", "");
        for (int peer = 1; peer <= SIZE; peer++) {
            peers.add(peer + "=" + RecipeNode.HOST + ":" + port(peer, id));
            if (peer != id) {
                settings.add("relay" + peer + "=" + port(id, peer));
            }
        }
        settings.add(peers.toString());
        return settings;
    }

    /** Kills the processes at once, and waits until they have ended. */
    void kill(List<Member> victims) throws InterruptedException {
        victims.forEach(Member::kill);
        for (Member victim : victims) {
            victim.awaitEnd();
            members.remove(victim.id);
        }
    }

    /** Stops all bytes from one node to another. */
    void cut(Member from, Member to) throws InterruptedException {
        from.require("cut-to " + to.id);
        to.require("cut-from " + from.id);
    }

    void tellAll(String command) throws InterruptedException {
        for (Member member : members()) {
            member.require(command);
        }
    }

    // ---- Before a fault

    /** Starts the load, and moves the kept lock and a message to a node with this role. */
    Victim prepare(Role role) throws InterruptedException {
        tellAll("busy true");
        Member leader = awaitHealthy();
        Member victim = role == Role.LEADER ? leader : others(leader).get(0);
        long until = System.nanoTime() + ChildJvm.DEADLINE.toNanos();
        for (Interval hold = awaitHold(0); !hold.process().equals(victim.name); hold = awaitHold(hold.token())) {
            assertThat(until - System.nanoTime())
                    .as("time left to pass the lock to %s", victim.name)
                    .isPositive();
            tellAll("release " + hold.token());
        }
        return new Victim(victim, victim.keepMessage());
    }

    private Interval awaitHold(long aboveToken) throws InterruptedException {
        long now = System.nanoTime();
        synchronized (history) {
            history.await(
                    "the lock is held with a token above " + aboveToken,
                    () -> history.holds
                            .latest(KEPT_LOCK, now)
                            .filter(hold -> hold.token() > aboveToken)
                            .isPresent());
            return history.holds.latest(KEPT_LOCK, now).orElseThrow();
        }
    }

    /** Waits until all nodes follow one leader, are registered and own items, and returns the leader. */
    Member awaitHealthy() throws InterruptedException {
        long now = System.nanoTime();
        List<Member> all = members();
        synchronized (history) {
            history.await(
                    "all nodes are ready, registered and own items",
                    () -> agreeOnLeader(now)
                            && seeOnlyTheirOwnKeys(all)
                            && owners(ITEMS, now).equals(Optional.of(names(all))));
            return members.get(all.get(0).status().leader());
        }
    }

    private boolean agreeOnLeader(long after) {
        int leader = members().get(0).status().leader();
        return leader != 0
                && members().stream()
                        .map(Member::status)
                        .allMatch(status -> status.time() > after && status.leader() == leader);
    }

    private static boolean seeOnlyTheirOwnKeys(List<Member> some) {
        List<String> keys = some.stream().map(Member::key).sorted().toList();
        return some.stream().allMatch(member -> member.status().keys().equals(keys));
    }

    private static Set<String> names(List<Member> some) {
        return some.stream().map(member -> member.name).collect(Collectors.toSet());
    }

    /** Returns the processes that hold the resources; empty unless each had a valid hold after the given time. */
    private Optional<Set<String>> owners(List<String> resources, long after) {
        List<Interval> holds = resources.stream()
                .flatMap(resource -> history.holds.latest(resource, after).stream())
                .toList();
        return holds.size() < resources.size()
                ? Optional.empty()
                : Optional.of(holds.stream().map(Interval::process).collect(Collectors.toSet()));
    }

    // ---- After a fault

    /**
     * Waits until the other processes hold both locks and all items, have consumed the victim's message, and see no key
     * but their own. Prints how long the kept lock and the last item took to move.
     *
     * @return the time from the fault until all of that was seen
     */
    Duration awaitTakeover(Victim victim, String fault, long faultAt) throws InterruptedException {
        List<Member> heirs = members().stream()
                .filter(member -> !member.equals(victim.member))
                .toList();
        List<String> resources = new ArrayList<>(ITEMS);
        resources.addAll(List.of(KEPT_LOCK, BUSY_LOCK));
        synchronized (history) {
            history.await(
                    "the others have taken over from " + victim + " after " + fault,
                    () -> owners(resources, faultAt)
                                    .filter(names(heirs)::containsAll)
                                    .isPresent()
                            && seeOnlyTheirOwnKeys(heirs)
                            && history.messages.isSettled(victim.message));
            Duration lock = timeToMove(KEPT_LOCK, heirs, faultAt);
            Duration items = ITEMS.stream()
                    .map(item -> timeToMove(item, heirs, faultAt))
                    .max(Duration::compareTo)
                    .orElseThrow();
            System.out.printf(
                    "%s, lease %d ms: the lock moved after %d ms, the last item after %d ms%n",
                    fault, lease.toMillis(), lock.toMillis(), items.toMillis());
            return Duration.ofNanos(System.nanoTime() - faultAt);
        }
    }

    private Duration timeToMove(String resource, List<Member> heirs, long faultAt) {
        Interval next = history.holds.of(resource).stream()
                .filter(hold -> hold.last() > faultAt && names(heirs).contains(hold.process()))
                .findFirst()
                .orElseThrow();
        return Duration.ofNanos(Math.max(0, next.first() - faultAt));
    }

    /** Waits for a full recovery, stops the load, drains the queue, and checks the whole history. */
    void settleAndCheck() throws InterruptedException {
        tellAll("busy true");
        for (FencedRegister register : history.registers.values()) {
            long before = history.read(register::accepted);
            history.await("a register is incremented again", () -> register.accepted() > before);
        }
        tellAll("ack-kept");
        tellAll("busy false");
        Member leader = awaitHealthy();
        history.await(
                "every accepted message is acknowledged",
                () -> history.messages.unsettled().isEmpty());
        long until = System.nanoTime() + ChildJvm.DEADLINE.toNanos();
        while (!leader.require("queue-size").equals("0")) {
            assertThat(until - System.nanoTime())
                    .as("time left to empty the queue")
                    .isPositive();
        }
        history.check();
    }

    void close() throws InterruptedException {
        kill(members());
        System.out.println(history.summary());
    }
}
