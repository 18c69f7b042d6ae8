package io.zab.examples.docs;

import io.zab.Codec;
import io.zab.testkit.Simulation;
import org.junit.jupiter.api.Test;

class VisitsTest {
    @Test
    void replicasAgreeUnderFaults() {
        Simulation.typed(Codec.longs(), Visits::new)
                .commands(random -> random.nextLong(100))
                .build()
                .run(10); // seeds 1 to 10
    }
}
