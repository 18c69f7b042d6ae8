package io.zab.protocol;

import java.util.List;

/**
 * A view of the writes that a driver has admitted, from which its peer learns that they may soon fail (rule L14).
 *
 * @param delayed the writes that the driver keeps from the peer until earlier ones are applied
 * @param requestsMax the number of the driver's permits
 * @param bytesMax their total size
 */
public record WriteBacklog(Iterable<? extends WriteRequest> delayed, int requestsMax, long bytesMax) {
    /** The view of a driver that neither delays nor limits writes. */
    public static final WriteBacklog NONE = new WriteBacklog(List.of(), Integer.MAX_VALUE, Long.MAX_VALUE);
}
