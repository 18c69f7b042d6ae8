/**
 * The application's requests, from admission until their futures complete. Internal.
 *
 * <p>{@code PendingProposal}, {@code PendingRead} and {@code PendingTransfer} each hold a future. {@code Callbacks}
 * completes the futures in order, and {@code RequestExceptions} explains each failure.
 */
@NullMarked
package io.zab.runtime.request;

import org.jspecify.annotations.NullMarked;
