/** Fenced locks, read-write locks and semaphores. */
@NullMarked
package io.zab.recipes.lock;

import org.jspecify.annotations.NullMarked;
