package io.zab.examples.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Codec;
import io.zab.Since;
import io.zab.embedded.Zab;
import io.zab.recipes.queue.WorkQueue;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs the example of a record that gains a field. */
@Timeout(120)
class AddedFieldPageTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);

    record OldOrder(UUID id, BigDecimal total) {}

    record Order(UUID id, BigDecimal total, @Since(2) Optional<String> coupon) {}

    @Test
    void oldAndNewConsumersReadEachOthersMessages() throws Exception {
        UUID id = new UUID(1, 2);
        try (Zab zab = Zab.inMemory()) {
            WorkQueue<OldOrder> before = zab.queue("orders", Codec.records(OldOrder.class));
            WorkQueue<Order> after = zab.queue("orders", Codec.records(Order.class));

            before.offer(new OldOrder(id, BigDecimal.ONE)).get();
            assertThat(after.take(MINUTE, MINUTE).get().orElseThrow().value())
                    .isEqualTo(new Order(id, BigDecimal.ONE, Optional.empty()));

            after.offer(new Order(id, BigDecimal.TEN, Optional.of("spring"))).get();
            assertThat(before.take(MINUTE, MINUTE).get().orElseThrow().value())
                    .isEqualTo(new OldOrder(id, BigDecimal.TEN));
        }
    }
}
