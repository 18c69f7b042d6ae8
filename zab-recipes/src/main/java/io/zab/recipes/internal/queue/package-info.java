/** Internal: work queues. */
@NullMarked
package io.zab.recipes.internal.queue;

import org.jspecify.annotations.NullMarked;
