/**
 * The transport SPI, and an in-memory network for tests.
 *
 * <pre>
 *   runtime ── send, disconnect ──▶ Endpoint ═══ link ═══ Endpoint ── LinkListener ──▶ runtime
 * </pre>
 *
 * <p>Start at {@link io.zab.transport.Transport}. The protocol relies on the guarantees listed there, and the testkit's
 * conformance suite checks them.
 *
 * <p>This package uses the value types of {@code io.zab} and {@code io.zab.message}. It depends on neither storage nor
 * the protocol.
 */
@NullMarked
package io.zab.transport;

import org.jspecify.annotations.NullMarked;
