/** The checks of an application's state machine that the test cluster and the simulator share. Internal. */
@NullMarked
package io.zab.testkit.internal;

import org.jspecify.annotations.NullMarked;
