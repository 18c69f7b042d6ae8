/**
 * The public API: a {@link io.zab.Replicated} shares a record of maps among the nodes of a cluster. You write the record with
 * ordinary methods:
 *
 * {@snippet :
 * record Seats(Map<String, String> guests) {
 *     void book(String seat, String guest) {
 *         if (guests.putIfAbsent(seat, guest) != null) {
 *             throw new IllegalStateException(seat + " is taken");
 *         }
 *     }
 * }
 * }
 *
 * <p>Each node mounts the record. An update runs on the caller's node as one serializable transaction, and completes once a quorum
 * has its effect on disk. A read on any node sees every update that has completed:
 *
 * {@snippet :
 * var seats = Replicated.of(1, "seats", Seats.class); // id, name
 * try (var _ = Zab.standalone(directory, node -> node.mount(seats.mount()))) {
 *     seats.execute(all -> all.book("A1", "ann")).get();
 *     IO.println(seats.read().get());
 * }
 * }
 *
 * <p>That is one node. With {@code Zab.fromEnvironment}, the same code runs on a cluster. {@code Zab} is in {@code zab-embedded}, and
 * a {@link io.zab.ZabNodeBuilder} starts a node without it.
 *
 * <p><b>An update may run more than once</b>, so it must not act on the outside. {@link io.zab.Replicated} has the rules. If you
 * need every command in its order on every node, or a data structure of your own, write a {@link io.zab.TypedStateMachine} instead.
 *
 * <p>The terms <i>node</i> and <i>peer</i> both mean a member of the cluster. Each type documents its own threading rules.
 *
 * <dl>
 *   <dt>Replicate a record
 *   <dd>{@link io.zab.Replicated}, {@link io.zab.Since}
 *   <dt>Start a node
 *   <dd>{@link io.zab.ZabNode}, {@link io.zab.ZabNodeBuilder}, {@link io.zab.Peers}, {@link io.zab.PeerId},
 *       {@link io.zab.PeerAddress}, {@link io.zab.Storage}, {@link io.zab.Timeouts}
 *   <dt>Write a state machine
 *   <dd>{@link io.zab.Mount}, {@link io.zab.TypedStateMachine}, {@link io.zab.Transaction}, {@link io.zab.Snapshot},
 *       {@link io.zab.CommandRejectedException}, {@link io.zab.QueryView}, {@link io.zab.SizedState}
 *   <dt>Encode commands
 *   <dd>{@link io.zab.Codec}, {@link io.zab.Tag}, {@link io.zab.Since}
 *   <dt>Keep the state in a database
 *   <dd>{@link io.zab.TypedOnDiskStateMachine}, {@link io.zab.OnDiskState}, {@link io.zab.DatabaseFiles},
 *       {@link io.zab.VersionedSchema}
 *   <dt>Handle a failed request
 *   <dd>{@link io.zab.ZabException}, {@link io.zab.NotAppliedException}, {@link io.zab.OutcomeUnknownException},
 *       {@link io.zab.ResultLostException}, {@link io.zab.DeadlinePassedException}, {@link io.zab.OverloadedException},
 *       {@link io.zab.NodeClosedException}, {@link io.zab.PayloadTooLargeException}, {@link io.zab.StorageLowException}
 *   <dt>Handle a failed start
 *   <dd>{@link io.zab.StartException}, {@link io.zab.DataDirectoryException}, {@link io.zab.VoterMismatchException}
 *   <dt>Observe a node
 *   <dd>{@link io.zab.NodeStatus}, {@link io.zab.NodeHealth}, {@link io.zab.NodeListener},
 *       {@link io.zab.MetricsListener}, {@link io.zab.Role}, {@link io.zab.RoleChange}, {@link io.zab.Reason},
 *       {@link io.zab.FailoverStep}, {@link io.zab.Zxid}, {@link io.zab.AppliedCommand}
 *   <dt>Change the voters
 *   <dd>{@link io.zab.ClusterAdmin}, {@link io.zab.Members}, {@link io.zab.VoterChange}
 *   <dt>Compare replicas
 *   <dd>{@link io.zab.ReplicaComparison}, {@link io.zab.ComparableState}, {@link io.zab.StateDigest},
 *       {@link io.zab.ScannedState}
 *   <dt>Back up and recover
 *   <dd>{@link io.zab.Backups}, {@link io.zab.SalvagePlan}, {@link io.zab.StoredTransaction}
 *   <dt>Replicate plain bytes
 *   <dd>{@link io.zab.StateMachine}, {@link io.zab.OnDiskStateMachine}, {@link io.zab.Applied}
 *   <dt>Build a library on a mount
 *   <dd>{@link io.zab.MountHost}, {@link io.zab.MountListener}
 * </dl>
 *
 * <p>Every other package may use the value types here, such as {@link io.zab.Zxid} and {@link io.zab.PeerId}. Only
 * {@link io.zab.ZabNodeBuilder#start()}, {@link io.zab.Replicated}, {@link io.zab.Backups} and {@link io.zab.DatabaseFiles}
 * depend on the internal runtime, and only {@link io.zab.Storage} on the internal disks.
 */
@NullMarked
package io.zab;

import org.jspecify.annotations.NullMarked;
