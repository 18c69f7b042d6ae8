/** The replicated state of jobs. */
@NullMarked
package io.zab.recipes.internal.state.job;

import org.jspecify.annotations.NullMarked;
