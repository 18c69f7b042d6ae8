/**
 * The value types that peers send to each other and store in their logs.
 *
 * <ul>
 *   <li>Messages: {@link io.zab.message.Message} has one record per message type. {@link io.zab.message.SyncPlan} uses
 *       {@link io.zab.message.EpochEnds} to find where two histories diverge and decides how to synchronise them.
 *   <li>Log contents: a {@link io.zab.message.Batch} holds records of several {@linkplain io.zab.message.RecordKind
 *       kinds} and has the same bytes in memory, on the wire and on disk. A {@code RequestBlock} holds one peer's
 *       records before they are batched.
 *   <li>Metadata: {@code Configuration}, {@code Promise}, {@code PeerEntry} and {@code SnapshotHeader}.
 *   <li>Storage operations: {@link io.zab.message.StoreOp}, {@code ReadOp} and {@code ReadResult}. {@code Recovered} is
 *       the state of a data directory at startup.
 * </ul>
 *
 * <p>Start reading at {@code Message}. {@code docs/internals/protocol.md} describes when each message is sent, and
 * {@code docs/internals/formats.md} describes the encoding.
 *
 * <p>All types except the builders are immutable and thread-safe. A {@code Batch} does not copy the bytes it is given.
 * Read a message's buffer through a duplicate, so that its position does not change. Bytes that cannot be decoded cause
 * a {@link io.zab.message.MalformedBatchException} and are never skipped.
 *
 * <p>The package depends only on the value types of {@code io.zab}. The protocol, storage, runtime and transports,
 * including custom ones, use it. See decisions 1 (the epoch record), 2 (the durable gate is a type) and 9 (leader
 * records have their own batches) in {@code docs/internals/decisions}.
 */
@NullMarked
package io.zab.message;

import org.jspecify.annotations.NullMarked;
