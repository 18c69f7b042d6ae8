/** Measures {@code zab map export} and {@code import} beside {@code etcdctl}, and what an export costs a service's writers. */
@NullMarked
package io.zab.benchmarks.export;

import org.jspecify.annotations.NullMarked;
