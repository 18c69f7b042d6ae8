package io.zab.benchmarks.voter;

import io.zab.Codec;
import io.zab.Mount;
import io.zab.Snapshot;
import io.zab.Tag;
import io.zab.Transaction;
import io.zab.TypedStateMachine;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.List;
import java.util.UUID;

/** A typed state machine as the manual teaches it, with an ordinary command. It adds up the value of the orders. */
public final class Orders implements TypedStateMachine<Orders.Command, Long> {
    sealed interface Command {}

    enum Delivery {
        STANDARD,
        OVERNIGHT
    }

    record Item(String product, int quantity, long cents) {}

    @Tag(1)
    record Order(UUID id, String buyer, Instant placed, Delivery delivery, List<Item> items) implements Command {}

    static final Command ORDER = new Order(
            UUID.fromString("5f0c7a52-3b1e-4c86-9d47-e2a8b6f01c93"),
            "buyer-20931@example.com",
            Instant.parse("2026-03-02T09:30:00Z"),
            Delivery.OVERNIGHT,
            List.of(
                    new Item("product-3187", 1, 2_450),
                    new Item("product-0452", 3, 899),
                    new Item("product-7730", 2, 15_900),
                    new Item("product-1264", 6, 175)));

    static final Codec<Command> CODEC = Codec.records(Command.class);

    private long cents;

    Orders() {}

    static Mount<Command, Long, Orders> mount() {
        return Mount.of(1, "orders", 1, CODEC, new Orders());
    }

    /** Returns the size of the encoded command. */
    public static int orderBytes() {
        try {
            return CODEC.encode(ORDER).length;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public Long apply(Command command, Transaction transaction) {
        return add(command);
    }

    long add(Command command) {
        switch (command) {
            case Order order -> {
                for (Item item : order.items()) {
                    cents += item.quantity() * item.cents();
                }
            }
        }
        return cents;
    }

    @Override
    public Snapshot snapshot() {
        long captured = cents;
        return out -> out.writeLong(captured);
    }

    @Override
    public void restore(DataInputStream in) throws IOException {
        cents = in.readLong();
    }
}
