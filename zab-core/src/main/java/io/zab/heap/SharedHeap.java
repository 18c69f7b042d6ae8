package io.zab.heap;

import io.zab.PeerId;
import io.zab.ZabNode;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongSupplier;

/** A node's records as users of its heap, for zab's other modules. Any thread may call any method, and none blocks. */
public interface SharedHeap {
    /** The {@link ZabNode#admin} of a real node, and the host of each of its mounts. */
    interface Owner {
        SharedHeap heap();
    }

    /** The other state in the heap, which is that of the recipes and the server's store. No method may block. */
    interface Neighbour {
        /** Returns the heap that it takes and will not give up. */
        long usedBytes();

        /** Returns the state that this node's heap holds. It differs from the estimate if it was set or measured. */
        long capacityBytes();

        /** Returns the estimate of a voter's capacity that the log holds, if any. */
        OptionalLong loggedCapacityBytes(PeerId voter);
    }

    /** One map of a record. Its size is the same on all nodes, and has the unit of {@link #limitBytes}. */
    record RecordMap(String record, String map, LongSupplier bytes, LongSupplier entries) {}

    /** Returns nothing for a test's imitation of a node. */
    static Optional<SharedHeap> of(ZabNode node) {
        return node.admin() instanceof Owner owner ? Optional.of(owner.heap()) : Optional.empty();
    }

    void shareWith(Neighbour neighbour);

    /** Returns the heap that all records take in this JVM. */
    long recordBytes();

    /** Returns the maps of all records. They are fixed once the node has started. */
    List<RecordMap> maps();

    /** Returns this node's counts for each record. The list is fixed once the node has started. */
    List<RecordCounts> counts();

    /** Returns the sum of the maps' sizes above which no update may enlarge them. */
    long limitBytes();
}
