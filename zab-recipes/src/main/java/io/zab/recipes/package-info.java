/**
 * Coordination recipes on a zab cluster: locks, elections, jobs, queues, configuration, work assignment, counters,
 * latches and barriers. Start with {@code Zab} of zab-embedded, or with {@link io.zab.recipes.Coordination} if you build
 * the node yourself.
 */
@NullMarked
package io.zab.recipes;

import org.jspecify.annotations.NullMarked;
