/** The replicated state of locks, semaphores and elections. */
@NullMarked
package io.zab.recipes.internal.state.lock;

import org.jspecify.annotations.NullMarked;
