/** The two systems under test, behind one interface. */
@NullMarked
package io.zab.benchmarks.cluster;

import org.jspecify.annotations.NullMarked;
