/**
 * Internal: fuzzes zab's own parsers. Not intended for applications.
 *
 * <p>A {@link io.zab.testkit.internal.fuzz.FuzzTarget} wraps a parser. {@code Fuzzing} runs it on seeded mutations in the
 * default build, and {@code JazzerEntry} connects it to Jazzer. The targets are test classes of this module, the
 * transport and the ZooKeeper server.
 */
@NullMarked
package io.zab.testkit.internal.fuzz;

import org.jspecify.annotations.NullMarked;
