/** The replicated state and the clients of scheduled jobs. */
@NullMarked
package io.zab.recipes.internal.job;

import org.jspecify.annotations.NullMarked;
