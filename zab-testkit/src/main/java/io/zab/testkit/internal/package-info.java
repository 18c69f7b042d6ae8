/**
 * Internal: the checks of an application's state machine that the test cluster and the simulator share. The subpackages are the
 * simulator's engine.
 */
@NullMarked
package io.zab.testkit.internal;

import org.jspecify.annotations.NullMarked;
