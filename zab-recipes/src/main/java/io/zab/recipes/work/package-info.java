/** Assignment of long-running work items to nodes, with failover and rebalancing. */
@NullMarked
package io.zab.recipes.work;

import org.jspecify.annotations.NullMarked;
