/**
 * The TCP transport, built on Netty. Applications need only {@link io.zab.transport.netty.NettyTransport}.
 *
 * <pre>
 *   NettyTransport ──▶ NettyEndpoint ──▶ PeerConnector ──▶ OutboundHandshake ─┐
 *   (threads,          (listening        (one per          InboundHandshake ──┴▶ Link
 *    settings)          port)             other peer)                             │
 *                                      OutboundLanes, FrameReader, MessageEncoder, MessageDecoder
 * </pre>
 *
 * <p>Start at {@link io.zab.transport.netty.PeerConnector}, which reduces simultaneous connection attempts to one
 * connection. Then read {@link io.zab.transport.netty.Link}, which carries the messages. {@code wire.proto} defines the
 * messages and their framing.
 *
 * <p>Each endpoint runs on one event loop and never blocks it. Methods that other threads may call are documented as
 * such.
 */
@NullMarked
package io.zab.transport.netty;

import org.jspecify.annotations.NullMarked;
