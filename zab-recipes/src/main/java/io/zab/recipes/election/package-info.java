/** Leader election among the nodes of a cluster, one election per name. */
@NullMarked
package io.zab.recipes.election;

import org.jspecify.annotations.NullMarked;
