/**
 * Connects the pure protocol to threads, clocks and I/O. Internal.
 *
 * <pre>
 *   propose, links ──▶ mailbox ──▶ protocol thread ── store, read ──▶ log thread
 *                         ▲            │      ▲            │
 *                         │          apply    └─ durable ──┘
 *                         └─ applied ── apply thread ──▶ callbacks
 * </pre>
 *
 * <p>Start with {@link io.zab.runtime.NodeStarter}, which assembles a node. Then read
 * {@link io.zab.runtime.ProtocolThread}, {@link io.zab.runtime.NodeEffects}, {@link io.zab.runtime.log.LogThread} and
 * {@link io.zab.runtime.apply.ApplyThread}. {@link io.zab.runtime.support.StopSignal} stops a node. This package uses the protocol,
 * storage and transport packages, and makes no protocol decisions. Only the builder's {@code start()} and
 * {@link io.zab.Backups} use it.
 *
 * <p>A node's threads are daemons named {@code zab-<cluster>-<id>-<role>}. The {@code protocol} thread owns the peer,
 * {@code log} the data directory, and {@code apply} the state machine. A {@code callback} thread exists unless the
 * application supplies an executor, and a {@code snapshot} thread exists while a snapshot is being written.
 */
@NullMarked
package io.zab.runtime;

import org.jspecify.annotations.NullMarked;
