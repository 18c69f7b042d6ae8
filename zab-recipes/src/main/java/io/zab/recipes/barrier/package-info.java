/** A reusable barrier. */
@NullMarked
package io.zab.recipes.barrier;

import org.jspecify.annotations.NullMarked;
