/** A runnable example of a work queue. */
@NullMarked
package io.zab.examples.queue;

import org.jspecify.annotations.NullMarked;
