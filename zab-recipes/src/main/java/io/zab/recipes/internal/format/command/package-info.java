/** The commands of the replicated state, and their encoding as log records. */
@NullMarked
package io.zab.recipes.internal.format.command;

import org.jspecify.annotations.NullMarked;
