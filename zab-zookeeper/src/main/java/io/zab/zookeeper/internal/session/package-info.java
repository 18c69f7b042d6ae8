/**
 * One process's part in keeping sessions: its lease, its clients' timers and its duties as the leader. It has no thread
 * or clock of its own, so the simulator runs it unchanged.
 */
@NullMarked
package io.zab.zookeeper.internal.session;

import org.jspecify.annotations.NullMarked;
