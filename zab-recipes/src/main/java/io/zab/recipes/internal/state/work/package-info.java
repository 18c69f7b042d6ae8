/** The replicated state of work groups. */
@NullMarked
package io.zab.recipes.internal.state.work;

import org.jspecify.annotations.NullMarked;
