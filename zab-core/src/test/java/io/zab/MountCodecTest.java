package io.zab;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.DataInputStream;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class MountCodecTest {
    record Order(String item) {}

    record NewerOrder(String item, @Since(2) int count) {}

    private static final class Orders implements TypedStateMachine<Order, Boolean> {
        @Override
        public Boolean apply(Order command, Transaction transaction) {
            return true;
        }

        @Override
        public Snapshot snapshot() {
            return _ -> {};
        }

        @Override
        public void restore(DataInputStream in) {}
    }

    @Test
    void mountNeverIgnoresAComponentOfACommand() throws IOException {
        Codec<Order> codec = Mount.of(1, "orders", 1, Codec.records(Order.class), new Orders())
                .codec();
        byte[] newer = Codec.records(NewerOrder.class).encode(new NewerOrder("tea", 2));

        assertThatThrownBy(() -> codec.decode(newer)).hasMessageContaining("Upgrade this node");
    }
}
