/**
 * Runs a replicated record on a node: its threads, updates, waiters and watches. They share only lock-free structures with
 * the callers and the apply thread.
 *
 * <p>Start reading at {@link io.zab.runtime.record.MountedRecord}.
 */
@NullMarked
package io.zab.runtime.record;

import org.jspecify.annotations.NullMarked;
