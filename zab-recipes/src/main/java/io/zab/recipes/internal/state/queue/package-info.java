/** The replicated state of queues. */
@NullMarked
package io.zab.recipes.internal.state.queue;

import org.jspecify.annotations.NullMarked;
