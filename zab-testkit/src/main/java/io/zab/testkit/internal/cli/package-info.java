/** Internal: the command that tests zab itself with the simulator. */
@NullMarked
package io.zab.testkit.internal.cli;

import org.jspecify.annotations.NullMarked;
