/** The handles of work groups. */
@NullMarked
package io.zab.recipes.internal.process.work;

import org.jspecify.annotations.NullMarked;
