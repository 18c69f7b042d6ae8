/** Runnable examples of typed state machines. Start with {@link io.zab.examples.typed.ThreeNodes}. */
@NullMarked
package io.zab.examples.typed;

import org.jspecify.annotations.NullMarked;
