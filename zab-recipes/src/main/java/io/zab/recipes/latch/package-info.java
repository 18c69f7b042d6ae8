/** A countdown latch for distinct participants. */
@NullMarked
package io.zab.recipes.latch;

import org.jspecify.annotations.NullMarked;
