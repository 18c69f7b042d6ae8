package io.zab;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.runtime.NodeConfig;
import io.zab.transport.InMemoryNetwork;
import java.io.DataInputStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PreferredMembershipTest {
    private static NodeConfig config(long budgetMib, boolean preferred) {
        NodeOptions options = new NodeOptions();
        options.id = 1;
        options.peers = "1=a:1,2=b:1,3=c:1";
        options.storage = Storage.inMemory();
        options.transport = new InMemoryNetwork().transport(1);
        options.memoryBudget = budgetMib << 20;
        options.fixedVoters = !preferred;
        options.stateMachine = new StateMachine() {
            @Override
            public byte[] apply(Transaction transaction) {
                return new byte[0];
            }

            @Override
            public Snapshot snapshot() {
                return _ -> {};
            }

            @Override
            public void restore(DataInputStream in) {}
        };
        return options.toConfig();
    }

    @ParameterizedTest
    @ValueSource(longs = {64, 128, 256, 512, 1024})
    void voterAdmitsTheSameBurstsAsWithFixedVoters(long budgetMib) {
        NodeConfig fixed = config(budgetMib, false);
        NodeConfig preferred = config(budgetMib, true);

        assertThat(preferred.level()).isEqualTo(2);
        assertThat(preferred.memory().outstanding()).isEqualTo(fixed.memory().outstanding());
    }
}
