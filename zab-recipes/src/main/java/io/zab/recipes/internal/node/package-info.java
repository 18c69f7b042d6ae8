/**
 * Runs the recipes on a node: the mount, the views of its state and the leader's duties. This layer uses {@code format},
 * {@code state} and {@code process}.
 */
@NullMarked
package io.zab.recipes.internal.node;

import org.jspecify.annotations.NullMarked;
