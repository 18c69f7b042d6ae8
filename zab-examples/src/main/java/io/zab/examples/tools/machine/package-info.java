/** Stateless helpers that the demo and the benchmark use to find free ports and delete folders. */
@NullMarked
package io.zab.examples.tools.machine;

import org.jspecify.annotations.NullMarked;
