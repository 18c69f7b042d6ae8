/**
 * The futures that zab returns, its blocking waits, and the detection of stalls. Internal: zab's modules
 * share it, and it depends only on the JDK and slf4j. {@code Pinned}, {@code Signal} and {@code LogQueue} keep zab's threads from
 * waiting for a virtual thread. {@code ZabFuture} has two jobs.
 *
 * <p><b>A wait depends on no other thread.</b> zab's threads only store a future's completion in its {@code Request}.
 * The {@code StageExecutor} runs it. If application code blocks that executor, a waiting thread ({@code FutureWait})
 * runs it, or starts a spare thread. {@code LinkingFuture} lets that thread find each request behind a derived future.
 *
 * <p><b>A request is withdrawn only before it completes.</b> The JDK skips a stage that has timed out or was cancelled,
 * so a hold could reach no code. {@code CarryingFuture} and {@code LinkingFuture} record each stage in a {@code Demand},
 * which {@code Grant} checks just before the completion. If the caller has given up on every stage and wait, the grant is
 * held back: the future stays incomplete until the caller returns, or the request's owner cancels it.
 *
 * <p>A future that has completed with a grant is final, because {@code anyOf} and {@code allOf} read it unseen. Giving up
 * later only informs the {@code GrantListener}. So a wrong demand can cancel a request or leak a hold, but never gives
 * a hold two owners. Code that needs more uses the recipes' {@code withHold}.
 *
 * <p>The demand assumes three things of the JDK, which {@code EveryStageTest} and {@code GrantTest} check:
 *
 * <ul>
 *   <li>{@code orTimeout} and {@code completeOnTimeout} call {@code whenComplete} with an action whose nest host is
 *       {@code CompletableFuture}.
 *   <li>{@code getNumberOfDependents} counts each stage once, until an input of that stage triggers it.
 *   <li>Another future calls {@code toCompletableFuture} before it adds a stage to this one. {@code anyOf} and
 *       {@code allOf} do not, so they get a grant that is held back only when its time ends.
 * </ul>
 */
@NullMarked
package io.zab.concurrent;

import org.jspecify.annotations.NullMarked;
