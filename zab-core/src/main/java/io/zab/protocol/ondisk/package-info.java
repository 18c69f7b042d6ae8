/**
 * Decides when an application's database is opened, committed, replaced and deleted (rules D1 to D9). Internal, and as pure as
 * {@code io.zab.protocol}.
 *
 * <p>The runtime and the simulator drive {@code DatabaseControl} from their apply threads. {@code ApplyControl} decides what those
 * threads run next, also on a node without a database.
 */
@NullMarked
package io.zab.protocol.ondisk;

import org.jspecify.annotations.NullMarked;
