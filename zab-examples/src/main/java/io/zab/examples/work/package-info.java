/** A runnable example of work assignment. */
@NullMarked
package io.zab.examples.work;

import org.jspecify.annotations.NullMarked;
