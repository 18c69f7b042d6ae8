/** A network with faulty links, and the {@code links} command that compares the systems on it. The resources have its switch. */
@NullMarked
package io.zab.benchmarks.links;

import org.jspecify.annotations.NullMarked;
