package io.zab.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Codec;
import io.zab.Ignoring;
import io.zab.Mount;
import io.zab.MountListener;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Above version 1, a mount needs a codec that says which version a command needs. */
class OwnCodecVersionTest {
    private static final MountListener LISTENER = new MountListener() {};

    record Order(long amount) {}

    private static class Plain implements Codec<Order> {
        @Override
        public void write(Order order, DataOutput out) throws IOException {
            out.writeLong(order.amount());
        }

        @Override
        public Order read(DataInput in) throws IOException {
            return new Order(in.readLong());
        }
    }

    private static class Unchanged extends Plain {
        @Override
        public int since(Order order) {
            return 1;
        }
    }

    private interface Versioned extends Codec<Order> {
        @Override
        default int since(Order order) {
            return order.amount() < 0 ? 2 : 1;
        }
    }

    private static final class VersionedByInterface extends Plain implements Versioned {}

    @Test
    void refusesAnImplementationWithoutSince() {
        for (Codec<Order> codec : List.of(new Plain(), new Plain() {}, Codec.checked(new Plain()))) {
            assertThatThrownBy(() -> Mount.of(1, "orders", 2, codec, new Ignoring<>()))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContainingAll("\"orders\" has version 2", "override Codec.since");
            assertThatThrownBy(() -> Mount.withListener(1, "orders", 2, codec, new Ignoring<>(), LISTENER))
                    .isInstanceOf(IllegalArgumentException.class);
        }
    }

    @Test
    void acceptsItAtVersionOne() {
        assertThat(versionOf(1, new Plain())).isOne();
    }

    @Test
    void acceptsADeclaredOrInheritedSince() {
        assertThat(List.of(
                        new Unchanged(),
                        new Unchanged() {},
                        new VersionedByInterface(),
                        Codec.checked(new Unchanged())))
                .allMatch(codec -> versionOf(2, codec) == 2);
    }

    @Test
    void acceptsTheBuiltInCodecs() {
        assertThat(List.<Codec<?>>of(Codec.bytes(), Codec.strings(), Codec.longs(), Codec.records(Order.class)))
                .allMatch(codec -> versionOf(2, codec) == 2 && versionOf(2, Codec.checked(codec)) == 2);
    }

    @Test
    void acceptsZabsOwnMountsWhichPassTheVersionToTheirHost() {
        assertThat(Mount.withListener(256, "recipes", 2, new Plain(), new Ignoring<>(), LISTENER)
                        .version())
                .isEqualTo(2);
    }

    private static <C> int versionOf(int version, Codec<C> codec) {
        return Mount.of(1, "orders", version, codec, new Ignoring<>()).version();
    }
}
