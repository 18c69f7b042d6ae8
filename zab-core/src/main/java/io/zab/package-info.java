/**
 * The public API: a {@link io.zab.Mount} replicates your {@link io.zab.TypedStateMachine} on each {@link io.zab.ZabNode}.
 *
 * <pre>
 *   your service ──propose──▶ Mount ──the cluster's log──▶ apply, on every node
 * </pre>
 *
 * <p>Start with {@link io.zab.Mount#of}, pass the mount to a {@link io.zab.ZabNodeBuilder}, and then propose and read
 * through it. The terms <i>node</i> and <i>peer</i> both mean a member of the cluster. Each type documents its own
 * threading rules.
 *
 * <dl>
 *   <dt>Write a state machine
 *   <dd>{@link io.zab.Mount}, {@link io.zab.TypedStateMachine}, {@link io.zab.Transaction}, {@link io.zab.Snapshot},
 *       {@link io.zab.CommandRejectedException}, {@link io.zab.QueryView}, {@link io.zab.SizedState}
 *   <dt>Encode commands
 *   <dd>{@link io.zab.Codec}, {@link io.zab.Tag}, {@link io.zab.Since}
 *   <dt>Start a node
 *   <dd>{@link io.zab.ZabNode}, {@link io.zab.ZabNodeBuilder}, {@link io.zab.Peers}, {@link io.zab.PeerId},
 *       {@link io.zab.PeerAddress}, {@link io.zab.Storage}, {@link io.zab.Timeouts}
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
 * {@link io.zab.ZabNodeBuilder#start()}, {@link io.zab.Backups} and {@link io.zab.DatabaseFiles} depend on the internal
 * runtime, and only {@link io.zab.Storage} on the internal disks.
 */
@NullMarked
package io.zab;

import org.jspecify.annotations.NullMarked;
