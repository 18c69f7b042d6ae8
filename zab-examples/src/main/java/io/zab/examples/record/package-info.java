/** The first example: a replicated record on three nodes. */
@NullMarked
package io.zab.examples.record;

import org.jspecify.annotations.NullMarked;
