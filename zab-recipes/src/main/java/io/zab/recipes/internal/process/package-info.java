/**
 * What every process that uses the recipes has: its session, its claims and its handles. This layer uses only {@code
 * format}, and reads the replicated state through {@link io.zab.recipes.internal.process.Views}.
 */
@NullMarked
package io.zab.recipes.internal.process;

import org.jspecify.annotations.NullMarked;
