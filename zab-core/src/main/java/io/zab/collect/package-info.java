/** Immutable collections for replicated state. Internal: the recipes and the ZooKeeper server share it. */
@NullMarked
package io.zab.collect;

import org.jspecify.annotations.NullMarked;
