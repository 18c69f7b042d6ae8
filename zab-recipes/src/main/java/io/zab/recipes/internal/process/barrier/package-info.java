/** The handles of barriers. */
@NullMarked
package io.zab.recipes.internal.process.barrier;

import org.jspecify.annotations.NullMarked;
