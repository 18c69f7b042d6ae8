package io.zab.examples.docs.codecs;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.DiscardUnknownFieldsParser;
import io.zab.Codec;
import io.zab.examples.docs.codecs.OrderProtos.FirstOrder;
import io.zab.examples.docs.codecs.OrderProtos.Order;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The examples for protobuf in docs/develop/change-a-state-machine.md. */
class ProtobufPageTest {
    Codec<Order> codec = Codec.of(Order::toByteArray, Order::parseFrom, order -> order.hasCoupon() ? 2 : 1);

    @Test
    void storedCommandsHaveOnlyKnownFields() throws IOException {
        for (String line : Files.readAllLines(Path.of("src/test/commands/version-1.hex"))) {
            byte[] stored = HexFormat.of().parseHex(line);
            Order order = DiscardUnknownFieldsParser.wrap(Order.parser()).parseFrom(stored);
            assertThat(order).isEqualTo(Order.parseFrom(stored));
            assertThat(codec.since(order)).isEqualTo(1);
        }
        assertThat(codec.since(Order.newBuilder().setCoupon("SPRING").build())).isEqualTo(2);
    }

    @Test
    void discardingParserExposesARemovedField() throws IOException {
        byte[] stored = Order.newBuilder().setCoupon("SPRING").build().toByteArray();

        assertThat(DiscardUnknownFieldsParser.wrap(FirstOrder.parser()).parseFrom(stored))
                .isNotEqualTo(FirstOrder.parseFrom(stored));
    }

    @Test
    @Tag("integration")
    void addedFieldSurvivesRollbackAndRollout() throws Exception {
        Codec<FirstOrder> first = Codec.of(FirstOrder::toByteArray, FirstOrder::parseFrom);
        Order plain = Order.newBuilder().setAmount(100).build();

        Rollout.assertSafe(
                first, codec, plain, plain.toBuilder().setCoupon("SPRING").build());
    }
}
