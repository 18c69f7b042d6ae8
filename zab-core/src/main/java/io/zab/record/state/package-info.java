/**
 * The replicated state of a record of maps, and the rules by which a command wins or loses. Internal and pure. It knows keys
 * and values only as bytes, so no code of the application runs in {@code apply}.
 *
 * <p>Start reading at {@link io.zab.record.state.RecordState}.
 */
@NullMarked
package io.zab.record.state;

import org.jspecify.annotations.NullMarked;
