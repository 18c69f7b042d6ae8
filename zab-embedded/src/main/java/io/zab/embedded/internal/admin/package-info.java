/** What an operator does to the cluster, through the server or Actuator. */
@NullMarked
package io.zab.embedded.internal.admin;

import org.jspecify.annotations.NullMarked;
