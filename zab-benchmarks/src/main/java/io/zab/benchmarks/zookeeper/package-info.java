/** Compares zab's ZooKeeper server with ZooKeeper, through the same clients and with a JVM for each server. */
@NullMarked
package io.zab.benchmarks.zookeeper;

import org.jspecify.annotations.NullMarked;
