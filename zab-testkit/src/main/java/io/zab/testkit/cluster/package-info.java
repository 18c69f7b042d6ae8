/**
 * A cluster of real nodes in one JVM, for testing an application.
 *
 * <p>Start at {@link io.zab.testkit.cluster.TestCluster}, which needs no test framework.
 * {@link io.zab.testkit.cluster.ZabCluster} starts and closes one for each JUnit Jupiter test.
 */
@NullMarked
package io.zab.testkit.cluster;

import org.jspecify.annotations.NullMarked;
