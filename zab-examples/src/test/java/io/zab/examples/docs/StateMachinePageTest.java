package io.zab.examples.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Codec;
import io.zab.PeerId;
import io.zab.Transaction;
import io.zab.Zxid;
import io.zab.testkit.Simulation;
import io.zab.testkit.cluster.TestCluster;
import java.nio.ByteBuffer;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The examples of docs/develop/build-a-service.md that are not whole files. */
@Timeout(120)
class StateMachinePageTest {
    @Test
    void anotherNodeSeesAWrite() throws Exception {
        try (var cluster = TestCluster.start(3, Seats::addTo)) {
            var here = cluster.get(1);
            var there = cluster.get(2);

            Zxid written =
                    here.proposeWithZxid(new Seats.Book("A1", "ann")).get().zxid();
            String list = there.readAtLeast(written, Seats::list).get();

            assertThat(list).isEqualTo("{A1=ann}");
        }
    }

    @Test
    void replicasAgreeUnderFaults() {
        Simulation.typed(Codec.records(Seats.Command.class), Seats::new)
                .commands(random -> new Seats.Book("A" + random.nextInt(20), "guest" + random.nextInt(3)))
                .build()
                .run(20); // seeds 1 to 20
    }

    static Transaction at(Instant time) {
        return new Transaction(Zxid.of(1, 1), new PeerId(1), time, ByteBuffer.allocate(0));
    }

    @Test
    void applyRunsWithoutANode() {
        assertThat(new Seats().apply(new Seats.Book("A1", "ann"), at(Instant.EPOCH)))
                .isOne();
    }
}
