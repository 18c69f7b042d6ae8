package io.zab.examples.docs;

import io.zab.recipes.*;
import io.zab.testkit.cluster.*;
import org.junit.jupiter.api.*;

class FirstServiceTest {
    @Test
    @ZabCluster
    void lockMovesWhenItsHolderIsKilled(TestCluster<Coordination> cluster) throws Exception {
        Hold first = cluster.get(1).lock("billing").acquireBlocking();
        cluster.kill(1);
        Hold second = cluster.get(2).lock("billing").acquireBlocking();
        Assertions.assertTrue(second.token() > first.token());
    }
}
