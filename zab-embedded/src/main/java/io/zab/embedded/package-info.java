/**
 * Starts a node in one line. {@link io.zab.embedded.Zab} is the entry point, and {@link io.zab.embedded.Cron} gives
 * schedules for its jobs. The other public classes serve frameworks that build the node themselves.
 */
@NullMarked
package io.zab.embedded;

import org.jspecify.annotations.NullMarked;
