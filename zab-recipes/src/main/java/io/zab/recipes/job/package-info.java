/** Scheduled jobs, of which each occurrence starts once in the cluster. */
@NullMarked
package io.zab.recipes.job;

import org.jspecify.annotations.NullMarked;
