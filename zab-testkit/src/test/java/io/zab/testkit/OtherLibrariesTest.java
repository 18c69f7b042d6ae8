package io.zab.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import io.zab.Codec;
import io.zab.Mount;
import io.zab.NotAppliedException;
import io.zab.Snapshot;
import io.zab.Transaction;
import io.zab.TypedStateMachine;
import io.zab.testkit.cluster.TestCluster;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.roaringbitmap.RoaringBitmap;

/** State machines whose commands, results and state are objects of protobuf, Jackson and RoaringBitmap. */
@Tag("integration")
@Timeout(120)
class OtherLibrariesTest {
    enum Bug {
        NONE,
        PRICES,
        BITMAP,
        KEY
    }

    static final class Key {
        private final long number;
        private int hash;

        Key(long number) {
            this.number = number;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Key key && key.number == number;
        }

        @Override
        public int hashCode() {
            if (hash == 0) {
                hash = Long.hashCode(number);
            }
            return hash;
        }
    }

    static final class Shop implements TypedStateMachine<Value, Struct> {
        private static final AtomicInteger INSTANCES = new AtomicInteger();

        private final Bug bug;
        private final transient int instance = INSTANCES.incrementAndGet();
        private final ObjectMapper json = new ObjectMapper();
        private Struct prices = Struct.getDefaultInstance();
        private RoaringBitmap sold = RoaringBitmap.bitmapOfRange(1000, 1020);
        private Key last = new Key(0);

        Shop(Bug bug) {
            this.bug = bug;
        }

        @Override
        public Struct apply(Value price, Transaction transaction) {
            int number = (int) price.getNumberValue();
            Value stored = bug == Bug.PRICES ? number(instance) : price;
            prices = prices.toBuilder().putFields("item" + number % 5, stored).build();
            sold.add(bug == Bug.BITMAP ? instance % 1000 : number);
            last = new Key(bug == Bug.KEY ? instance : number);
            Struct result = Struct.newBuilder().putFields("price", price).build();
            if (instance % 2 == 0) {
                // These change only caches and representations.
                var _ = prices.hashCode()
                        + result.hashCode()
                        + last.hashCode()
                        + json.valueToTree(number).size();
                sold.runOptimize();
            }
            return result;
        }

        @Override
        public Snapshot snapshot() {
            Struct copy = prices;
            int[] bits = sold.toArray();
            long number = last.number;
            return out -> {
                Codec.bytes().write(json.writeValueAsBytes(bits), out);
                out.writeLong(number);
                copy.writeTo(out);
            };
        }

        @Override
        public void restore(DataInputStream in) throws IOException {
            sold = RoaringBitmap.bitmapOf(json.readValue(Codec.bytes().read(in), int[].class));
            last = new Key(in.readLong());
            prices = Struct.parseFrom(in);
        }
    }

    private static Value number(int number) {
        return Value.newBuilder().setNumberValue(number).build();
    }

    private static void simulate(Bug bug) {
        Simulation.typed(Codec.of(Value::toByteArray, Value::parseFrom), () -> new Shop(bug))
                .commands(random -> number(random.nextInt(100)))
                .build()
                .run(1);
    }

    @Test
    void cachesOfEqualStatesRaiseNoAlarm() {
        simulate(Bug.NONE);
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    void differenceInsideALibrarysObjectIsFound(Bug bug) {
        assertThatThrownBy(() -> simulate(bug))
                .hasMessageContaining(
                        switch (bug) {
                            case PRICES -> "this.prices";
                            case BITMAP -> "this.sold";
                            default -> "this.last";
                        });
    }

    /** Jackson can write this class, but cannot construct it. */
    public static final class Order {
        public final String item;

        Order(String item, int unused) {
            this.item = item;
        }
    }

    @Test
    void commandThatJacksonCannotConstructFailsOnlyItsCaller() {
        ObjectMapper json = new ObjectMapper();
        Codec<Order> codec = Codec.of(json::writeValueAsBytes, bytes -> json.readValue(bytes, Order.class));
        try (var cluster = TestCluster.start(1, builder -> {
            var orders = Mount.of(1, "orders", 1, codec, new Orders());
            builder.mount(orders);
            return orders;
        })) {
            assertThatThrownBy(cluster.get(1).propose(new Order("tea", 0))::join)
                    .hasCauseInstanceOf(NotAppliedException.class)
                    .hasMessageContaining("Cannot construct instance");
            assertThat(cluster.node(1).status().ready()).isTrue();
        }
    }

    private static final class Orders implements TypedStateMachine<Order, String> {
        @Override
        public String apply(Order order, Transaction transaction) {
            return order.item;
        }

        @Override
        public Snapshot snapshot() {
            return _ -> {};
        }

        @Override
        public void restore(DataInputStream in) {}
    }
}
