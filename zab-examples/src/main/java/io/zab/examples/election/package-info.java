/** A runnable example of a leader election. */
@NullMarked
package io.zab.examples.election;

import org.jspecify.annotations.NullMarked;
