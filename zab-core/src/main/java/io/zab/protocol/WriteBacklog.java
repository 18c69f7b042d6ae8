package io.zab.protocol;

import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * A view of the writes that a driver has admitted, from which its peer learns that they may soon fail (rule L14).
 *
 * @param delayed the writes that the driver keeps from the peer until earlier ones are applied
 * @param halfFull whether more than half of the driver's permits are taken
 */
public record WriteBacklog(Iterable<? extends WriteRequest> delayed, BooleanSupplier halfFull) {
    /** The view of a driver that neither delays nor limits writes. */
    public static final WriteBacklog NONE = new WriteBacklog(List.of(), () -> false);
}
