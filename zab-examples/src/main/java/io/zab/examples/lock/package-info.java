/** A runnable example of a lock with fencing tokens. */
@NullMarked
package io.zab.examples.lock;

import org.jspecify.annotations.NullMarked;
