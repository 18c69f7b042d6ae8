/** Exchanges the sizes of the nodes' heaps, and derives the limit of the records from them. */
@NullMarked
package io.zab.runtime.heap;

import org.jspecify.annotations.NullMarked;
