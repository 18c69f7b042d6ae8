/** Runs a node from the configuration of a ZooKeeper server. {@link io.zab.server.zookeeper.ZookeeperNode} is the entry. */
@NullMarked
package io.zab.server.zookeeper;

import org.jspecify.annotations.NullMarked;
