/** A model of cloud volumes, and the {@code volumes} command that compares the systems on it. The resources have the model's C sources. */
@NullMarked
package io.zab.benchmarks.volume;

import org.jspecify.annotations.NullMarked;
