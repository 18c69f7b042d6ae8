/** Internal: locks, read-write locks, semaphores and elections. */
@NullMarked
package io.zab.recipes.internal.lock;

import org.jspecify.annotations.NullMarked;
