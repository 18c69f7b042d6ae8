/** The handles of queues. */
@NullMarked
package io.zab.recipes.internal.process.queue;

import org.jspecify.annotations.NullMarked;
