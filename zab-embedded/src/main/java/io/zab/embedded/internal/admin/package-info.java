/**
 * What an operator does to the cluster, through the server or Actuator.
 *
 * <p>The routes and Spring's endpoints share {@code ClusterOperations}, which checks an action on the cluster, runs it and logs the caller.
 */
@NullMarked
package io.zab.embedded.internal.admin;

import org.jspecify.annotations.NullMarked;
