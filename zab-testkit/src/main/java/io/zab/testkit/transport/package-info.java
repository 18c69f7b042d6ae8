/**
 * A conformance suite for implementations of {@link io.zab.transport.Transport}.
 *
 * <pre>
 *   your test ── extends ──▶ TransportConformance ── opens ──▶ TestPeer (an endpoint with a recording listener)
 * </pre>
 *
 * <p>Start at {@link io.zab.testkit.transport.TransportConformance}. It needs JUnit Jupiter on the class path. For
 * feature level 2, also extend {@link io.zab.testkit.transport.DynamicTransportConformance}.
 * Listeners run on the transport's threads, and everything else on the test's thread.
 */
@NullMarked
package io.zab.testkit.transport;

import org.jspecify.annotations.NullMarked;
