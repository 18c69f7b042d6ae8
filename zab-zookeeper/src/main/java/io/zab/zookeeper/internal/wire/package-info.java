/** ZooKeeper's client protocol: its encoding, requests and error codes. */
@NullMarked
package io.zab.zookeeper.internal.wire;

import org.jspecify.annotations.NullMarked;
