/**
 * The connections of one node: handshakes, the order of replies, reads and watches. One thread runs all of it, and it
 * does no I/O, so the simulator and the fuzzer run it unchanged.
 */
@NullMarked
package io.zab.zookeeper.internal.connection;

import org.jspecify.annotations.NullMarked;
