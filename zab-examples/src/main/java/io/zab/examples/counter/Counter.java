package io.zab.examples.counter;

import io.zab.*;
import io.zab.transport.InMemoryNetwork;
import java.io.*;
import java.nio.ByteBuffer;
import java.util.*;

/** A counter replicated on three nodes. */
public final class Counter implements StateMachine {
    private long value;

    @Override
    public byte[] apply(Transaction transaction) {
        value += transaction.payload().getLong(); // must not throw: that would stop every node
        return bytes(value); // the result that the proposer receives
    }

    @Override
    public Snapshot snapshot() {
        long view = value; // capture the state now; zab writes it later
        return out -> out.writeLong(view);
    }

    @Override
    public void restore(DataInputStream in) throws IOException {
        value = in.readLong();
    }

    static byte[] bytes(long number) {
        return ByteBuffer.allocate(8).putLong(number).array();
    }

    public static void main(String[] args) throws Exception {
        InMemoryNetwork network = new InMemoryNetwork();
        List<ZabNode> nodes = new ArrayList<>();
        for (int id = 1; id <= 3; id++) {
            nodes.add(ZabNode.builder()
                    .id(id)
                    .peers("1=a:7400,2=b:7400,3=c:7400")
                    .storage(Storage.inMemory())
                    .transport(network.transport(id))
                    .stateMachine(new Counter())
                    .start());
        }
        for (ZabNode node : nodes) {
            byte[] result = node.propose(bytes(1)).get().result();
            System.out.println(ByteBuffer.wrap(result).getLong()); // 1, 2, 3
        }
        nodes.forEach(ZabNode::close);
    }
}
