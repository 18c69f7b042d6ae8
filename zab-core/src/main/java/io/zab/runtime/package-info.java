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
 * {@link io.zab.runtime.ProtocolThread} and {@link io.zab.runtime.NodeEffects}. The runtime uses the protocol, storage
 * and transport packages, and makes no protocol decisions. In the API, only the builder's {@code start()},
 * {@link io.zab.Replicated}, {@link io.zab.Backups} and {@link io.zab.DatabaseFiles} use it.
 *
 * <p>This package has the node, the protocol thread and the wiring. Each sub-package uses only those after it:
 * {@code record}, {@code heap}, {@code backup}, {@code continuous}, {@code compare}, {@code query}, {@code apply},
 * {@code admission}, {@code log}, {@code ondisk}, {@code mount}, {@code layout}, {@code request}, {@code resize},
 * {@code status}, {@code support}. A class or member is public only if another package needs it.
 *
 * <p>A node's threads are daemons named {@code zab-<cluster>-<id>-<role>}. The {@code protocol} thread owns the peer,
 * {@code log} the data directory, and {@code apply} the state machine. A {@code callback} thread exists unless the
 * application supplies an executor, and a {@code snapshot} thread exists while a snapshot is being written.
 *
 * <p><b>Membership.</b> The protocol decides who votes. {@code VoterChanges} completes a request's future after the status shows the
 * outcome. {@code LinkInputs} passes each link's level and the peer's list to {@code Peer.linkUp}, and forgets a dial-only peer when its
 * link breaks. {@code ObserverChurnTest} searches the voters' heaps for the ids of departed observers, so it finds new per-peer state that
 * grows.
 *
 * <p>An observer with a random id waits for the first handshake before it touches the state machine. If {@code ObserverIdCheck} sees a
 * refusal, {@code NodeStarter} rewrites {@code identity} through {@code ObserverIdentity} and starts over.
 */
@NullMarked
package io.zab.runtime;

import org.jspecify.annotations.NullMarked;
