/** A runnable example of a typed state machine. */
@NullMarked
package io.zab.examples.typed;

import org.jspecify.annotations.NullMarked;
