/** The records through which handles read the replicated state, on a node and on a client. */
@NullMarked
package io.zab.recipes.internal.view;

import org.jspecify.annotations.NullMarked;
