/** Internal: barriers. */
@NullMarked
package io.zab.recipes.internal.barrier;

import org.jspecify.annotations.NullMarked;
