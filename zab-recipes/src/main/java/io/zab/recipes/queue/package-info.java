/** A durable work queue with leases, priorities, delays and dead letters. */
@NullMarked
package io.zab.recipes.queue;

import org.jspecify.annotations.NullMarked;
