/**
 * The public API: a cluster node, the state machine that it drives, and their value types and exceptions.
 *
 * <pre>
 *   your service ──propose──▶ ZabNode ──apply──▶ your StateMachine
 * </pre>
 *
 * <p>Start with {@link io.zab.ZabNode} and {@link io.zab.StateMachine}. The terms <i>node</i> and <i>peer</i> both mean
 * a member of the cluster. Each type documents its own threading rules.
 *
 * <p>Every other package may use the value types here, such as {@link io.zab.Zxid} and {@link io.zab.PeerId}. Only
 * {@link io.zab.ZabNodeBuilder#start()} and {@link io.zab.Backups} depend on the internal runtime.
 */
@NullMarked
package io.zab;

import org.jspecify.annotations.NullMarked;
