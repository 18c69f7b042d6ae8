/** The handles of jobs. */
@NullMarked
package io.zab.recipes.internal.process.job;

import org.jspecify.annotations.NullMarked;
