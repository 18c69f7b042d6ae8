/**
 * Estimates how much replicated state a heap holds, and publishes the sizes and counts of the records. Internal: the records, the
 * recipes and the server's store share it. No
 * result of this package may decide what {@code apply} does, because it differs between nodes.
 */
@NullMarked
package io.zab.heap;

import org.jspecify.annotations.NullMarked;
