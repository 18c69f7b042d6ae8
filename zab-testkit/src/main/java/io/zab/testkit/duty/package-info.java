/**
 * What each process owes by what it was given, whatever the others do.
 *
 * <p>The predicates ask whether a cluster keeps its promises. They say nothing of a rule that is broken behind another one that holds, or that costs time only;
 * and they need a model that knows one history. A duty sees the inputs and effects of one process, so it tries each rule for itself, also where more went wrong
 * than a cluster bears. It asks for no more than is certain from outside.
 *
 * <p>{@link io.zab.testkit.duty.WatchedPeer} stands around a peer, keeps its {@code Situation}, and tells each {@code PeerInvariant}.
 */
@NullMarked
package io.zab.testkit.duty;

import org.jspecify.annotations.NullMarked;
