/** The commands that test zab itself with the simulator and the exhaustive search. */
@NullMarked
package io.zab.testkit.internal.cli;

import org.jspecify.annotations.NullMarked;
