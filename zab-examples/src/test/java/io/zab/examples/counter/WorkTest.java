package io.zab.examples.counter;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.NodeStatus;
import io.zab.PeerId;
import io.zab.Storage;
import io.zab.Transaction;
import io.zab.ZabNode;
import io.zab.Zxid;
import io.zab.testkit.Simulation;
import io.zab.transport.InMemoryNetwork;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The example of docs/how-to/build-a-service.md: what a node did that is gone is done by others. */
@Timeout(60)
class WorkTest {
    /** What the leader does each second: it says who is there, if that has changed. */
    static void callTheRoll(ZabNode node, Work work, long epoch) {
        NodeStatus status = node.status();
        SortedSet<Integer> here = new TreeSet<>(List.of(status.id().value()));
        status.peers().stream()
                .filter(NodeStatus.Peer::connected)
                .forEach(peer -> here.add(peer.id().value()));
        try {
            if (!here.equals(node.readLocal(work::present).join())) {
                node.propose(Work.present(epoch, here)).join();
            }
        } catch (CompletionException e) {
            // There is the next second.
        }
    }

    private final InMemoryNetwork network = new InMemoryNetwork();
    private final Semaphore changed = new Semaphore(0);
    private final TreeMap<Integer, ZabNode> nodes = new TreeMap<>();
    private final TreeMap<Integer, Work> works = new TreeMap<>();

    private void start(int id) {
        Work work = new Work(changed::release);
        CompletableFuture<ZabNode> self = new CompletableFuture<>();
        ZabNode node = ZabNode.builder()
                .id(id)
                .peers("1=a:7400,2=b:7400,3=c:7400")
                .storage(Storage.inMemory())
                .transport(network.transport(id))
                .stateMachine(work)
                .listener(new RemindersTest.Reminders(epoch -> callTheRoll(self.join(), work, epoch)))
                .start();
        self.complete(node);
        nodes.put(id, node);
        works.put(id, work);
    }

    private SortedMap<String, Work.Held> jobsOnce(int id, Predicate<Work> condition) throws Exception {
        while (!nodes.get(id).readLocal(() -> condition.test(works.get(id))).get(20, TimeUnit.SECONDS)) {
            assertThat(changed.tryAcquire(20, TimeUnit.SECONDS)).isTrue();
        }
        return nodes.get(id).readLocal(works.get(id)::jobs).get(20, TimeUnit.SECONDS);
    }

    @Test
    void theJobsOfANodeThatIsGoneMoveToThoseThatAreThere() throws Exception {
        for (int id = 1; id <= 3; id++) {
            start(id);
        }
        jobsOnce(1, work -> work.present().size() == 3);
        for (int i = 1; i <= 6; i++) {
            nodes.get(1).propose(Work.job("job-" + i)).get(20, TimeUnit.SECONDS);
        }
        SortedMap<String, Work.Held> before = jobsOnce(1, work -> work.jobs().size() == 6);
        assertThat(before.values()).extracting(Work.Held::node).containsExactlyInAnyOrder(1, 1, 2, 2, 3, 3);

        nodes.get(3).close();

        SortedMap<String, Work.Held> after = jobsOnce(1, work -> work.present().size() == 2);
        assertThat(after.values()).extracting(Work.Held::node).containsExactlyInAnyOrder(1, 1, 1, 2, 2, 2);
        before.forEach((job, held) -> {
            if (held.node() == 3) {
                assertThat(after.get(job).token()).isGreaterThan(held.token());
            } else {
                assertThat(after.get(job)).isEqualTo(held);
            }
        });
        nodes.values().forEach(ZabNode::close);
    }

    /** It was asked for in time, and is applied late: when the other nodes follow another one. */
    @Test
    void theRollOfADeposedLeaderMovesNothing() {
        Work work = new Work(() -> {});
        work.apply(transaction(1, Work.present(1, List.of(2))));
        work.apply(transaction(1, Work.job("job")));

        assertThat(work.apply(transaction(2, Work.present(1, List.of(1))))).isEqualTo(Work.REFUSED);

        assertThat(work.jobs().get("job").node()).isEqualTo(2);
    }

    @Test
    void whatMakesNoSenseIsRefusedAndThrowsNothing() {
        for (String payload : List.of("", "X", "P", "J" + "long".repeat(1000))) {
            assertThat(new Work(() -> {}).apply(transaction(1, payload.getBytes(UTF_8))))
                    .isEqualTo(Work.REFUSED);
        }
    }

    private static Transaction transaction(long epoch, byte[] payload) {
        return new Transaction(Zxid.of(epoch, 1), PeerId.of(1), Instant.EPOCH, ByteBuffer.wrap(payload));
    }

    @Test
    void allNodesAgreeWhoDoesWhatUnderEveryFault() {
        Simulation.builder()
                .stateMachine(() -> new Work(() -> {}))
                .requests(random -> random.nextInt(4) > 0
                        ? Work.job("job-" + random.nextInt(50))
                        : Work.present(
                                1 + random.nextInt(5),
                                random.ints(3, 1, 8).boxed().toList()))
                .build()
                .run(20);
    }
}
