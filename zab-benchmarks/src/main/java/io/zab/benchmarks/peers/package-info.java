/** Measures zab's servers beside RabbitMQ's quorum queue and etcd's lock. */
@NullMarked
package io.zab.benchmarks.peers;

import org.jspecify.annotations.NullMarked;
