/** Internal: the commands that test zab itself. */
@NullMarked
package io.zab.testkit.internal.cli;

import org.jspecify.annotations.NullMarked;
