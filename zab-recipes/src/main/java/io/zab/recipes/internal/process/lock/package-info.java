/** The handles of locks, semaphores and elections. */
@NullMarked
package io.zab.recipes.internal.process.lock;

import org.jspecify.annotations.NullMarked;
