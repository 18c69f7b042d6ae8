/** Internal: work assignment. The leader plans moves, the state machine checks them, and the workers carry them out. */
@NullMarked
package io.zab.recipes.internal.work;

import org.jspecify.annotations.NullMarked;
