package io.zab.examples.docs.codecs;

import static io.zab.examples.docs.codecs.StoredCommandsTest.storedCommands;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors;
import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import io.zab.Codec;
import io.zab.examples.docs.codecs.OrderProtos.FirstOrder;
import io.zab.examples.docs.codecs.OrderProtos.Item;
import io.zab.examples.docs.codecs.OrderProtos.Order;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The examples for protobuf in docs/reference/codecs.md. */
class ProtobufPageTest {
    Codec<Order> codec = Codec.of(order -> knownBytes(order), Order::parseFrom, order -> order.hasCoupon() ? 2 : 1);

    static byte[] knownBytes(Message message) throws IOException {
        if (hasUnknown(message)) {
            throw new IOException("This release does not know a field or enum constant of the command");
        }
        return message.toByteArray();
    }

    static boolean hasUnknown(Object value) {
        if (value instanceof Message message) {
            return !message.getUnknownFields().asMap().isEmpty()
                    || hasUnknown(message.getAllFields().values());
        }
        if (value instanceof Iterable<?> elements && !(value instanceof ByteString)) {
            for (Object element : elements) {
                if (hasUnknown(element)) {
                    return true;
                }
            }
        }
        return value instanceof Descriptors.EnumValueDescriptor constant
                && constant.getType().findValueByNumber(constant.getNumber()) == null;
    }

    @Test
    void storedCommandsHaveOnlyKnownFields() throws IOException {
        for (String line : storedCommands(Path.of("src/test/commands/version-1.hex"))) {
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
        Codec<FirstOrder> first = Codec.of(ProtobufPageTest::knownBytes, FirstOrder::parseFrom);
        Order plain = Order.newBuilder().setAmount(100).build();

        Rollout.assertSafe(
                first, codec, plain, plain.toBuilder().setCoupon("SPRING").build());
    }

    static Stream<Order> ordersOfANewerCaller() {
        var field = UnknownFieldSet.newBuilder().mergeVarintField(99, 10).build();
        Stream<Item.Builder> items = Stream.of(
                Item.newBuilder().setUnknownFields(field),
                Item.newBuilder().setSizeValue(7),
                Item.newBuilder().addAlternatives(Item.Size.LARGE).addAlternativesValue(7),
                Item.newBuilder().putSizesByRegionValue("eu", 7));
        return Stream.concat(
                Stream.of(Order.newBuilder().setUnknownFields(field).build()),
                items.flatMap(item -> ordersWith(item.build())));
    }

    private static Stream<Order> ordersWith(Item item) {
        return Stream.of(
                Order.newBuilder().setGift(item).build(),
                Order.newBuilder()
                        .addItems(Item.getDefaultInstance())
                        .addItems(item)
                        .build(),
                Order.newBuilder().putItemsByName("hat", item).build());
    }

    @ParameterizedTest
    @MethodSource("ordersOfANewerCaller")
    void unknownFieldOrConstantIsRefusedAtAnyDepth(Order sent) throws IOException {
        Order received = Order.parseFrom(sent.toByteArray());

        assertThatThrownBy(() -> codec.encode(received)).hasMessageContaining("does not know");
    }

    @Test
    void knownValuesKeepTheBytesOfThePlainCodec() throws IOException {
        Codec<Order> plain = Codec.of(Order::toByteArray, Order::parseFrom);
        Item item = Item.newBuilder()
                .setSize(Item.Size.LARGE)
                .addAlternatives(Item.Size.SMALL)
                .putSizesByRegion("eu", Item.Size.LARGE)
                .setPicture(ByteString.copyFromUtf8("png"))
                .build();

        for (Order order : ordersWith(item).toList()) {
            assertThat(codec.encode(order)).isEqualTo(plain.encode(order));
        }
    }
}
