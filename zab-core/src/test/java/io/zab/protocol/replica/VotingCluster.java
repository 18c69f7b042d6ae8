package io.zab.protocol.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.PeerId;
import io.zab.ScannedState.Ending;
import io.zab.Zxid;
import io.zab.protocol.control.Note;
import io.zab.protocol.control.Standing;
import io.zab.protocol.replica.FailureVotes.Dispute;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Runs {@link FailureVotes} on one generated cluster, and checks rules C15 and C16 at each step. Commands end differently on the nodes,
 * which apply at their own pace, and notes are lost, late and reordered. In an unstable cluster, nodes also restart and links break.
 */
final class VotingCluster {
    private static final int COMMANDS = 24;
    private static final int FAULTY_STEPS = 400;
    private static final long SECOND = 1_000_000_000L;

    private final Random random;
    private final List<Node> nodes = new ArrayList<>();
    private final Set<PeerId> voters = new TreeSet<>();
    private final List<Runnable> network = new ArrayList<>();
    private final boolean unstable;
    private long now;
    int disputes;
    int expiredWaits;

    VotingCluster(long seed) {
        random = new Random(seed);
        int size = new int[] {1, 2, 3, 3, 3, 4, 5, 5, 5}[random.nextInt(9)];
        unstable = random.nextBoolean();
        for (int id = 1, last = size + random.nextInt(3); id <= last; id++) {
            nodes.add(new Node(id, id == 1 || random.nextInt(5) > 0));
        }
        nodes.subList(0, size).forEach(node -> voters.add(node.id));
        int rarity = any(new Integer[] {2, 8, 40, 1000});
        boolean randomKeys = random.nextInt(3) == 0;
        for (int command = 1; command <= COMMANDS; command++) {
            Ending usual = randomKeys ? Ending.FAILED : any(Ending.values());
            for (Node node : nodes) {
                node.endings[command] = random.nextInt(rarity) == 0 ? any(Ending.values()) : usual;
            }
            if (randomKeys) {
                nodes.get(random.nextInt(nodes.size())).endings[command] = Ending.APPLIED;
            }
        }
    }

    private <T> T any(T[] values) {
        return values[random.nextInt(values.length)];
    }

    void run() {
        Node[] running = nodes.stream().filter(Node::runs).toArray(Node[]::new);
        List.of(running).forEach(Node::poll);
        long pace = SECOND / any(new Integer[] {20, 200, 2000});
        for (int step = 0; step < FAULTY_STEPS; step++) {
            now += pace;
            Node node = any(running);
            if (unstable) {
                node.disturb();
            }
            for (int i = random.nextInt(8) - 4; i > 0; i--) {
                node.apply();
            }
            for (int i = random.nextInt(4); i > 0 && !network.isEmpty(); i--) {
                Runnable delivery = network.remove(random.nextInt(network.size()));
                if (random.nextInt(5) > 0) {
                    delivery.run();
                }
            }
            any(running).poll();
        }
        heal(running);
        if (isMajority(Node::runs)) {
            assertThat(running).as("each question is decided").noneMatch(node -> node.votes.hasOpenQuestion());
        }
        if (!unstable && isMajority(Node::runs)) {
            assertThat(running)
                    .as("a node that threw alone has left service")
                    .noneMatch(node -> node.serves() && node.threwAlone());
        }
    }

    private void heal(Node[] running) {
        for (int step = 0; step < 2 * COMMANDS; step++) {
            now += SECOND / 4;
            for (Node node : running) {
                node.cutOff.clear();
                node.standing = node.serves() ? Standing.SERVING : node.standing;
                node.apply();
                node.poll();
            }
            while (!network.isEmpty()) {
                network.remove(random.nextInt(network.size())).run();
            }
        }
    }

    private Node node(PeerId id) {
        return nodes.get(id.value() - 1);
    }

    private long count(Predicate<Node> which) {
        return voters.stream().map(this::node).filter(which).count();
    }

    private boolean isMajority(Predicate<Node> which) {
        return count(which) > voters.size() / 2;
    }

    private final class Node {
        final PeerId id;
        final boolean up;
        final Ending[] endings = new Ending[COMMANDS + 1];
        final Set<PeerId> cutOff = new TreeSet<>();

        /** The failures for which callers wait, and since when. */
        final TreeMap<Integer, Long> held = new TreeMap<>();

        FailureVotes votes;
        Standing standing = Standing.SERVING;
        int applied;
        int replayEnd;
        long firstFailureAt = Long.MAX_VALUE;

        Node(int number, boolean up) {
            this.id = PeerId.of(number);
            this.up = up;
            this.votes = newVotes();
        }

        FailureVotes newVotes() {
            return new FailureVotes(
                    id,
                    peer -> !cutOff.contains(peer) && node(peer).up,
                    (to, note) -> network.add(() -> node(to).receive(id, note)));
        }

        boolean runs() {
            return up;
        }

        boolean serves() {
            return runs() && !standing.isOutOfService();
        }

        void disturb() {
            switch (random.nextInt(60)) {
                case 0 -> {
                    votes = newVotes();
                    held.clear();
                    replayEnd = Math.min(COMMANDS, Math.max(replayEnd, applied) + random.nextInt(3));
                    applied = random.nextInt(applied + 1);
                    standing = serves() ? Standing.UNCHECKED : standing;
                }
                case 1, 2 -> cutOff.add(nodes.get(random.nextInt(nodes.size())).id);
                case 3, 4 -> cutOff.clear();
                case 5, 6, 7, 8 -> standing = serves() ? Standing.SERVING : standing;
                case 9 -> { // A repair.
                    votes.forgetCommands();
                    standing = Standing.SERVING;
                }
                default -> {}
            }
        }

        void apply() {
            if (applied < COMMANDS && ++applied > replayEnd && serves()) {
                votes.onCommand(new Zxid(applied), endings[applied], now);
                if (endings[applied] == Ending.FAILED) {
                    held.put(applied, now);
                    firstFailureAt = Math.min(firstFailureAt, now);
                }
            }
        }

        void receive(PeerId from, Note note) {
            if (note instanceof Note.FailureQuestion question) {
                votes.onQuestion(from, question);
            } else if (votes.onAnswer(from, (Note.FailureAnswer) note, now) && (!unstable || random.nextBoolean())) {
                poll();
            }
        }

        void poll() {
            Dispute dispute = votes.poll(new Zxid(applied), applied < replayEnd, standing, voters, now);
            while (!held.isEmpty() && held.firstKey() <= votes.released().value()) {
                checkRelease(held.pollFirstEntry().getKey());
            }
            if (dispute != null) {
                checkDispute(dispute);
                standing = Standing.DISPUTED;
                held.clear();
                assertThat(count(Node::serves)).as("voters in service").isPositive();
            }
            if (votes.withholdsResults()) {
                assertThat(IntStream.rangeClosed(1, applied))
                        .as("results are withheld only if a voter has applied a command that failed here")
                        .anyMatch(command -> endings[command] == Ending.FAILED
                                && count(voter -> voter.endings[command] == Ending.APPLIED) > 0);
            } else if (!held.isEmpty()) {
                assertThat(now - held.firstEntry().getValue()).as("the wait").isLessThan(SECOND);
            }
        }

        void checkRelease(int command) {
            if (now - firstFailureAt >= SECOND && votes.hasOpenQuestion()) {
                expiredWaits++;
                return;
            }
            assertThat(isMajority(Node::runs)).as("a majority has replied").isTrue();
            assertThat(unstable || !isContradicted(command))
                    .as("no caller is misled about %d", command)
                    .isTrue();
        }

        void checkDispute(Dispute dispute) {
            disputes++;
            int command = (int) dispute.command().value();
            assertThat(endings[command]).isEqualTo(Ending.FAILED);
            assertThat(dispute.contradictors())
                    .as("the voters that have applied %d", command)
                    .isNotEmpty()
                    .allMatch(voter -> voters.contains(voter) && node(voter).endings[command] == Ending.APPLIED);
            assertThat(unstable || !isMajority(voter -> voter.serves() && voter.endings[command] != Ending.APPLIED))
                    .as("no majority shares the failure of %d", command)
                    .isTrue();
        }

        boolean isContradicted(int command) {
            return count(voter -> voter.serves() && voter.endings[command] == Ending.APPLIED) > 0
                    && !isMajority(voter -> voter.runs() && voter.endings[command] != Ending.APPLIED);
        }

        boolean threwAlone() {
            return IntStream.rangeClosed(1, COMMANDS)
                    .anyMatch(command -> endings[command] == Ending.FAILED && isContradicted(command));
        }
    }
}
