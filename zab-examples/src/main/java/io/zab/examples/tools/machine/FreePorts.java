package io.zab.examples.tools.machine;

import java.io.IOException;
import java.util.List;

/** Finds free TCP ports on the loopback interface, which concurrent demos and tests do not choose. */
public final class FreePorts {
    private FreePorts() {}

    /**
     * Returns {@code count} distinct ports that are currently free.
     *
     * @throws IOException if not enough free ports are found
     */
    public static List<Integer> find(int count) throws IOException {
        try {
            return io.zab.testkit.transport.FreePorts.ports(count);
        } catch (IllegalStateException e) {
            throw new IOException(e.getMessage() + " on the loopback interface. Stop the programs that use them", e);
        }
    }
}
