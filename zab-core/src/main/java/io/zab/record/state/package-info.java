/**
 * The replicated state of a record of maps, and the rules by which a command wins or loses. Internal and pure. It knows keys
 * and values only as bytes, so no code of the application runs in {@code apply}.
 *
 * <p>Start reading at {@link io.zab.record.state.RecordState}.
 *
 * <p>A command is a {@code Patch}. It has a {@code Part} for each map that it has used, and that has a {@code Step} for each key and a
 * {@code RangeRead} for each range. The state has a {@code Table} for each map, which validates a part and keeps the entries in a {@code Tree}.
 * It also has each node's {@code Chain} of winning commands, and the {@code Turns} of the nodes that have lost.
 */
@NullMarked
package io.zab.record.state;

import org.jspecify.annotations.NullMarked;
