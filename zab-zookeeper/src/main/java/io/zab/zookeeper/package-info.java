/** Serves ZooKeeper's client protocol from a zab node. Start with {@link io.zab.zookeeper.ZkServer}. */
@NullMarked
package io.zab.zookeeper;

import org.jspecify.annotations.NullMarked;
