/**
 * Coordination recipes on a zab cluster: locks, elections, queues, configuration, work assignment, counters, latches
 * and barriers. Start with {@link io.zab.recipes.Coordination}.
 */
@NullMarked
package io.zab.recipes;

import org.jspecify.annotations.NullMarked;
